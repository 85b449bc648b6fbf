package smart

import (
	"fmt"
	"io"
	"log"
	"os"
	"slices"
	"sync"
	"time"
)

// ExitWithParent ends the process when its standard input closes, so that it never outlives the benchmark.
func ExitWithParent() {
	_, _ = io.Copy(io.Discard, os.Stdin)
	os.Exit(0)
}

// Measure runs closed-loop callers. It prints BEGIN and END around the measured time, and then one line of JSON.
// submit must return once the request is final.
func Measure(callers int, warmUp, measured time.Duration, submit func(caller int, seq uint64)) {
	var lock sync.Mutex
	var times []time.Duration
	take := func() []time.Duration {
		lock.Lock()
		defer lock.Unlock()
		taken := times
		times = nil
		return taken
	}
	for caller := range callers {
		go func() {
			for seq := uint64(1); ; seq++ {
				began := time.Now()
				submit(caller, seq)
				lock.Lock()
				times = append(times, time.Since(began))
				lock.Unlock()
			}
		}()
	}
	time.Sleep(warmUp)
	take()
	began := time.Now()
	fmt.Println("BEGIN")
	time.Sleep(measured)
	all, seconds := take(), time.Since(began).Seconds()
	fmt.Println("END")
	if len(all) == 0 {
		log.Fatal("no request was finalized")
	}
	slices.Sort(all)
	ms := func(share float64) float64 { return all[int(share*float64(len(all)))].Seconds() * 1000 }
	fmt.Printf(`{"commands":%d,"seconds":%f,"p50Ms":%.1f,"p99Ms":%.1f}`+"\n", len(all), seconds, ms(0.5), ms(0.99))
}
