//! A file of checksummed records. After any error, the process must exit, because the file's content is unknown.

use std::fs::{self, File};
use std::io::{ErrorKind, Result, Write};
use std::path::{Path, PathBuf};

pub struct Wal {
    path: PathBuf,
    file: File,
}

impl Wal {
    /// Returns the records before the first invalid one, which is assumed to be a torn write.
    pub fn open(path: PathBuf) -> Result<(Self, Vec<Vec<u8>>)> {
        let bytes = match fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => result?,
        };
        let mut rest = bytes.as_slice();
        let records: Vec<_> = std::iter::from_fn(|| decode(&mut rest)).collect();
        // After a failed sync, records can be readable although no later sync would write them. A copy is durable.
        Ok((Self { file: create(&path, &records)?, path }, records))
    }

    pub fn append(&mut self, record: &[u8]) -> Result<()> {
        self.file.write_all(&encode(record))
    }

    pub fn sync(&self) -> Result<()> {
        self.file.sync_data()
    }

    /// Replaces all records, atomically and durably.
    pub fn replace(&mut self, records: &[Vec<u8>]) -> Result<()> {
        self.file = create(&self.path, records)?;
        Ok(())
    }
}

fn create(path: &Path, records: &[Vec<u8>]) -> Result<File> {
    let temporary = path.with_extension("tmp");
    let mut file = File::create(&temporary)?;
    file.write_all(&records.iter().map(|record| encode(record)).collect::<Vec<_>>().concat())?;
    file.sync_all()?;
    fs::rename(temporary, path)?;
    File::open(path.with_file_name("."))?.sync_all()?;
    Ok(file)
}

// The checksum is inverted so that a block of zeros is not a valid record.
fn encode(record: &[u8]) -> Vec<u8> {
    [&record.len().to_le_bytes()[..], &(!crc32fast::hash(record)).to_le_bytes(), record].concat()
}

fn decode(bytes: &mut &[u8]) -> Option<Vec<u8>> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (checksum, rest) = rest.split_first_chunk()?;
    let (record, rest) = rest.split_at_checked(usize::from_le_bytes(*length))?;
    *bytes = rest;
    (u32::from_le_bytes(*checksum) == !crc32fast::hash(record)).then(|| record.to_vec())
}
