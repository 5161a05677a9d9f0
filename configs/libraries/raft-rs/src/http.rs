//! ordeal's test server contract, with one thread per connection.

use crate::kv::Put;
use anyhow::{Context, Result, bail};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::thread;

pub enum Request {
    Status,
    Get(String),
    Put(Put),
    AddLearner(u64, SocketAddr),
    Promote(u64),
    Remove(u64),
    Transfer(u64),
}

pub enum Response {
    Done,
    Text(String),
    Absent,
    Mismatch,
    /// Guarantees that the request never takes effect. An error guarantees nothing.
    NotLeader,
}

pub fn spawn(listener: TcpListener, handle: impl Fn(Request) -> Result<Response> + Clone + Send + 'static) {
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let handle = handle.clone();
            thread::spawn(move || serve(&stream, handle));
        }
    });
}

fn serve(mut stream: &TcpStream, handle: impl Fn(Request) -> Result<Response>) -> Result<()> {
    stream.set_nodelay(true)?;
    let mut reader = BufReader::new(stream);
    loop {
        let mut bytes = Vec::new();
        while !bytes.ends_with(b"\r\n\r\n") {
            if reader.read_until(b'\n', &mut bytes)? == 0 {
                return Ok(());
            }
        }
        let mut headers = [httparse::EMPTY_HEADER; 32];
        let mut head = httparse::Request::new(&mut headers);
        head.parse(&bytes)?;
        let mut body = Vec::new();
        if let Some(length) = head.headers.iter().find(|header| header.name.eq_ignore_ascii_case("content-length")) {
            reader.by_ref().take(str::from_utf8(length.value)?.parse()?).read_to_end(&mut body)?;
        }
        let (status, text) = match route(head.method.unwrap_or(""), head.path.unwrap_or(""), &body).map(&handle) {
            Ok(Ok(Response::Done)) => (200, String::new()),
            Ok(Ok(Response::Text(text))) => (200, text),
            Ok(Ok(Response::Absent)) => (404, String::new()),
            Ok(Ok(Response::Mismatch)) => (412, String::new()),
            Ok(Ok(Response::NotLeader)) => (421, String::new()),
            Ok(Err(error)) => (500, error.to_string()),
            Err(error) => (400, error.to_string()),
        };
        stream.write_all(format!("HTTP/1.1 {status} \r\nContent-Length: {}\r\n\r\n{text}", text.len()).as_bytes())?;
    }
}

fn route(method: &str, path: &str, body: &[u8]) -> Result<Request> {
    Ok(match (method, &path.split('/').collect::<Vec<_>>()[1..]) {
        ("GET", ["status"]) => Request::Status,
        ("GET", ["kv", key @ ..]) => Request::Get(key.join("/")),
        ("PUT", ["kv", key @ ..]) => Request::Put(Put { key: key.join("/"), ..serde_json::from_slice(body)? }),
        ("PUT", ["members", id]) => {
            let body: serde_json::Value = serde_json::from_slice(body)?;
            Request::AddLearner(id.parse()?, body["address"].as_str().context("missing address")?.parse()?)
        }
        ("POST", ["members", id, "promote"]) => Request::Promote(id.parse()?),
        ("DELETE", ["members", id]) => Request::Remove(id.parse()?),
        ("POST", ["leader", id]) => Request::Transfer(id.parse()?),
        _ => bail!("unknown request: {method} {path}"),
    })
}
