package main

import (
	"bufio"
	"io"
	"net"
	"strings"
	"syscall"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// transport streams messages over one TCP connection to each peer. Only the node's loop uses the maps.
type transport struct {
	node      *node
	address   string
	addresses map[uint64]string
	queues    map[uint64]chan *pb.Message
}

func (t *transport) send(m *pb.Message) {
	to := m.GetTo()
	if t.queues[to] == nil {
		t.queues[to] = make(chan *pb.Message, 256)
		go t.deliver(to, t.addresses[to], t.queues[to])
	}
	select {
	case t.queues[to] <- m:
	default: // A slow peer must not block the loop.
		go t.report(to, false, m.GetType() == pb.MsgSnap)
	}
}

func (t *transport) deliver(to uint64, address string, queue <-chan *pb.Message) {
	var conn net.Conn
	for m := range queue {
		frame := protowire.AppendBytes(nil, must(proto.Marshal(m)))
		err := net.ErrClosed
		if conn != nil {
			_, err = conn.Write(frame)
		}
		if err != nil {
			if conn, err = dial(address); err == nil {
				_, err = conn.Write(append([]byte(t.address+"\n"), frame...))
			}
		}
		t.report(to, err == nil, m.GetType() == pb.MsgSnap)
	}
}

func dial(address string) (net.Conn, error) {
	dialer := net.Dialer{Timeout: timeout, Control: func(_, _ string, socket syscall.RawConn) error {
		// Without this limit, TCP's backoff would prolong a partition after it has healed.
		return socket.Control(func(fd uintptr) {
			check(unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(timeout.Milliseconds())))
		})
	}}
	conn, err := dialer.Dial("tcp", address)
	if err == nil {
		go func() { // Detects a restart of the peer before a message is lost to it.
			_, _ = io.Copy(io.Discard, conn)
			conn.Close()
		}()
	}
	return conn, err
}

// report passes the outcome to the library, which pauses replication until it has that of a snapshot.
func (t *transport) report(to uint64, delivered, snapshot bool) {
	status := raft.SnapshotFinish
	if !delivered {
		status = raft.SnapshotFailure
		t.node.tasks <- func() { t.node.raft.ReportUnreachable(to) }
	}
	if snapshot {
		t.node.tasks <- func() { t.node.raft.ReportSnapshot(to, status) }
	}
}

func (t *transport) serve(listener net.Listener) {
	for {
		go t.receive(must(listener.Accept()))
	}
}

// receive reads a line with the sender's address, and then length-prefixed messages.
func (t *transport) receive(conn net.Conn) {
	defer conn.Close()
	stream := bufio.NewReader(conn)
	from, err := stream.ReadString('\n')
	if err != nil {
		return
	}
	options := protodelim.UnmarshalOptions{MaxSize: 1 << 30}
	for {
		m := &pb.Message{}
		// A message can be for a removed member that had this address.
		if options.UnmarshalFrom(stream, m) != nil || m.GetTo() != *id {
			return
		}
		t.node.tasks <- func() {
			t.addresses[m.GetFrom()] = strings.TrimSpace(from) // A new or lagging server may not know the leader yet.
			t.node.step(m)
		}
	}
}
