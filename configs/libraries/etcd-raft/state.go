package main

import "hash/crc32"

type command struct {
	Request    uint64 // Identifies the waiting client.
	Key, Value string
	Expected   *string
}

// state is the replicated state machine. A snapshot contains it as JSON.
type state struct {
	Hash    uint32
	Values  map[string]string
	Members map[uint64]string // The library tracks only IDs, and no addresses.
}

// put returns false if the comparison fails.
func (s *state) put(c command) bool {
	if c.Expected != nil && *c.Expected != s.Values[c.Key] {
		return false
	}
	s.Values[c.Key] = c.Value
	// Chaining takes constant time, and a divergence stays visible after the key is overwritten.
	s.Hash = crc32.Update(s.Hash, crc32.IEEETable, []byte(c.Key+"\x00"+c.Value+"\x00"))
	return true
}
