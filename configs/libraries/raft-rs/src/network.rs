//! One-way TCP connections between peers. Raft tolerates lost messages, so nothing is retried.

use crate::node::Input;
use anyhow::Result;
use protobuf::{CodedInputStream, CodedOutputStream, Message as _};
use raft::eraftpb::Message;
use socket2::{SockRef, TcpKeepalive};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{self, SyncSender};
use std::{collections::HashMap, iter, thread, time::Duration};

const TIMEOUT: Duration = Duration::from_secs(2);

pub struct Network {
    own: SocketAddr,
    pub addresses: HashMap<u64, SocketAddr>,
    queues: HashMap<SocketAddr, SyncSender<Message>>,
}

impl Network {
    pub fn new(own: SocketAddr) -> Self {
        Self { own, addresses: HashMap::new(), queues: HashMap::new() }
    }

    /// Never blocks: drops the message if the peer's queue is full.
    pub fn send(&mut self, message: Message) {
        let Some(&to) = self.addresses.get(&message.to) else { return };
        let own = self.own;
        let queue = self.queues.entry(to).or_insert_with(|| {
            let (sender, queue) = mpsc::sync_channel(256);
            thread::spawn(move || {
                for first in &queue {
                    let _ = transmit(own, to, iter::once(first).chain(&queue));
                    queue.try_iter().for_each(drop);
                }
            });
            sender
        });
        let _ = queue.try_send(message);
    }
}

/// Closes the connection in a partition. TCP's backoff would otherwise delay messages long after the partition ends.
fn configure(stream: &TcpStream) -> std::io::Result<()> {
    let socket = SockRef::from(stream);
    socket.set_tcp_user_timeout(Some(TIMEOUT))?;
    socket.set_tcp_keepalive(&TcpKeepalive::new().with_time(TIMEOUT).with_interval(TIMEOUT))?;
    stream.set_nodelay(true)
}

fn transmit(own: SocketAddr, to: SocketAddr, messages: impl Iterator<Item = Message>) -> Result<()> {
    let mut stream = TcpStream::connect_timeout(&to, TIMEOUT)?;
    configure(&stream)?;
    let mut output = CodedOutputStream::new(&mut stream);
    // A node that lags behind must be able to respond to a member that it does not know yet.
    output.write_string_no_tag(&own.to_string())?;
    for message in messages {
        output.write_bytes_no_tag(&message.write_to_bytes()?)?;
        output.flush()?;
    }
    Ok(())
}

pub fn spawn(listener: TcpListener, inputs: SyncSender<Input>) {
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let inputs = inputs.clone();
            thread::spawn(move || receive(stream, &inputs));
        }
    });
}

fn receive(mut stream: TcpStream, inputs: &SyncSender<Input>) -> Result<()> {
    configure(&stream)?;
    let mut input = CodedInputStream::new(&mut stream);
    let from = input.read_string()?.parse()?;
    loop {
        // read_message() would accept a message that the end of the connection has cut short.
        inputs.send(Input::Peer(from, Box::new(Message::parse_from_bytes(&input.read_bytes()?)?)))?;
    }
}
