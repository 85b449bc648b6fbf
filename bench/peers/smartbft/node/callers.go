package main

import (
	"time"

	"peers/smart"
)

// call runs closed-loop callers inside the node, as a program that embeds the library would. On the leader, that is
// SmartBFT's best case.
func (n *node) call(callers int, file string, warmUp, measured time.Duration) {
	commands, err := smart.ReadCommands(file)
	must(err)
	replies := make([]chan []byte, callers)
	for c := range callers {
		replies[c] = make(chan []byte, 1)
		n.clients.Store([2]uint64{0, uint64(c)}, replies[c])
	}
	smart.Measure(callers, warmUp, measured, func(c int, seq uint64) {
		must(n.consensus.SubmitRequest(commands.Request(0, c, seq)))
		<-replies[c]
	})
}
