// Command load runs closed-loop clients against SmartBFT nodes.
package main

import (
	"flag"
	"log"
	"strings"
	"time"

	"peers/smart"
)

func main() {
	nodes := flag.String("nodes", "", "comma-separated client addresses of the nodes")
	callers := flag.Int("callers", 200, "closed-loop clients")
	file := flag.String("commands", "", "file of the commands to submit")
	warmUp := flag.Duration("warm-up", 3*time.Second, "time before the measurement")
	measured := flag.Duration("measured", 10*time.Second, "measured time")
	flag.Parse()
	go smart.ExitWithParent()
	commands, err := smart.ReadCommands(*file)
	if err != nil {
		log.Fatal(err)
	}
	client, err := newSmart(strings.Split(*nodes, ","), commands)
	if err != nil {
		log.Fatal(err)
	}
	smart.Measure(*callers, *warmUp, *measured, client.submit)
}
