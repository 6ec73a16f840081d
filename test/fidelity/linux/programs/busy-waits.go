// Waits in user space for another goroutine, in the way that its argument names.
package main

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

func main() {
	var flag atomic.Bool
	var mutex sync.Mutex
	start := time.Now()
	time.AfterFunc(300*time.Millisecond, func() {
		mutex.Lock()
		flag.Store(true)
		mutex.Unlock()
	})
	switch os.Args[1] {
	case "flag":
		for !flag.Load() {
		}
	case "mutex":
		for seen := false; !seen; mutex.Unlock() {
			mutex.Lock()
			seen = flag.Load()
		}
	case "clock":
		for !flag.Load() {
			time.Now()
		}
	}
	fmt.Printf("done after %d ms\n%v\n", time.Since(start).Milliseconds(), time.Since(start))
}
