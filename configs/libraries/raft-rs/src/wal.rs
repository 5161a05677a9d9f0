//! A file of checksummed records. After a failed write or sync, the process must exit, because the content is unknown.

use std::fs::{self, File};
use std::io::{Error, ErrorKind, Result};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::{iter, thread};

const HEADER: usize = size_of::<usize>() + size_of::<u32>();

/// The place of a record. It remains readable after its file was replaced.
#[derive(Clone)]
pub struct Location {
    file: Arc<File>,
    offset: usize,
    length: usize,
}

impl Location {
    pub fn read(&self) -> Result<Vec<u8>> {
        let mut bytes = vec![0; self.length];
        self.file.read_exact_at(&mut bytes, self.offset as u64)?;
        Ok(decode(&mut bytes.as_slice()).ok_or(ErrorKind::InvalidData)?.to_vec())
    }
}

pub struct Wal {
    path: PathBuf,
    file: Arc<File>,
    length: usize,
}

impl Wal {
    /// Returns the records before the first invalid batch, which is assumed to be a torn write.
    pub fn open(path: &Path) -> Result<(Self, Vec<Location>)> {
        let bytes = match fs::read(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => result?,
        };
        let records: Vec<_> = decode_all(&bytes).flat_map(decode_all).map(Vec::from).collect();
        // After a failed sync, records can be readable although no later sync would write them. A copy is durable.
        Self::create(path, &records)
    }

    fn create(path: &Path, records: &[Vec<u8>]) -> Result<(Self, Vec<Location>)> {
        let temporary = path.with_extension("tmp");
        let file = File::options().read(true).write(true).create(true).truncate(true).open(&temporary)?;
        let mut wal = Self { path: path.into(), file: Arc::new(file), length: 0 };
        let locations = wal.append(records)?;
        wal.file.sync_all()?;
        fs::rename(temporary, path)?;
        File::open(path.with_file_name("."))?.sync_all()?;
        Ok((wal, locations))
    }

    /// Writes one batch without a sync. A crash keeps all of its records or none.
    pub fn append(&mut self, records: &[Vec<u8>]) -> Result<Vec<Location>> {
        let (mut batch, mut locations) = (Vec::new(), Vec::new());
        for record in records {
            let offset = self.length + HEADER + batch.len();
            locations.push(Location { file: self.file.clone(), offset, length: HEADER + record.len() });
            batch.append(&mut encode(record));
        }
        self.file.write_all_at(&encode(&batch), self.length as u64)?;
        self.length += HEADER + batch.len();
        Ok(locations)
    }

    /// Replaces all records, atomically and durably.
    pub fn replace(&mut self, records: &[Vec<u8>]) -> Result<Vec<Location>> {
        let locations;
        (*self, locations) = Self::create(&self.path, records)?;
        Ok(locations)
    }
}

type Callback = Box<dyn FnOnce(Result<()>) + Send>;

/// A thread that syncs one Wal. Requests that arrive during a sync share the next sync.
pub struct Syncer(mpsc::Sender<(Arc<File>, Callback)>);

impl Syncer {
    pub fn spawn() -> Self {
        let (sender, requests) = mpsc::channel::<(Arc<File>, Callback)>();
        thread::spawn(move || {
            let mut failure = None; // A later sync would succeed without writing the lost pages.
            for first in &requests {
                let batch: Vec<_> = iter::once(first).chain(requests.try_iter()).collect();
                let (newest, _) = &batch[batch.len() - 1];
                failure = failure.or_else(|| newest.sync_data().err().map(|error| error.to_string()));
                batch.into_iter().for_each(|(_, done)| done(failure.as_deref().map(Error::other).map_or(Ok(()), Err)));
            }
        });
        Self(sender)
    }

    /// Calls `done` when all records so far are durable. Callbacks run in the order of the requests.
    pub fn request(&self, wal: &Wal, done: impl FnOnce(Result<()>) + Send + 'static) {
        self.0.send((wal.file.clone(), Box::new(done))).unwrap();
    }
}

// The checksum is inverted so that a block of zeros is not a valid record.
fn encode(record: &[u8]) -> Vec<u8> {
    [&record.len().to_le_bytes()[..], &(!crc32fast::hash(record)).to_le_bytes(), record].concat()
}

fn decode<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (checksum, rest) = rest.split_first_chunk()?;
    let (record, rest) = rest.split_at_checked(usize::from_le_bytes(*length))?;
    *bytes = rest;
    (u32::from_le_bytes(*checksum) == !crc32fast::hash(record)).then_some(record)
}

fn decode_all(mut bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    iter::from_fn(move || decode(&mut bytes))
}
