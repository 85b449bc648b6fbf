package main

import (
	"crypto/rand"
	"encoding/binary"
	"slices"
	"time"

	"peers/smart"
)

// call runs closed-loop callers inside the node, as a program that embeds the library would. On the leader, that is
// SmartBFT's best case.
func (n *node) call(callers, payload int, warmUp, measured time.Duration) {
	pool := make([]byte, payload+callers)
	_, _ = rand.Read(pool)
	replies := make([]chan []byte, callers)
	for c := range callers {
		replies[c] = make(chan []byte, 1)
		n.clients.Store([2]uint64{0, uint64(c)}, replies[c])
	}
	smart.Measure(callers, warmUp, measured, func(c int, seq uint64) {
		request := slices.Clone(pool[c : c+payload])
		binary.BigEndian.PutUint64(request, 0)
		binary.BigEndian.PutUint64(request[8:], uint64(c))
		binary.BigEndian.PutUint64(request[16:], seq)
		must(n.consensus.SubmitRequest(request))
		<-replies[c]
	})
}
