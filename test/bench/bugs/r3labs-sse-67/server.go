// A chat in memory. POST sends a message, and r3labs/sse numbers, streams and replays the messages.
package main

import (
	"io"
	"log"
	"net/http"
	"sync"

	"github.com/r3labs/sse"
)

func main() {
	events := sse.New()
	events.CreateStream("general")
	var lock sync.Mutex
	published := map[string]bool{}

	http.HandleFunc("/events", events.HTTPHandler)
	http.HandleFunc("/", func(response http.ResponseWriter, request *http.Request) {
		message, err := io.ReadAll(request.Body)
		if err != nil {
			response.WriteHeader(http.StatusBadRequest)
			return
		}
		lock.Lock()
		defer lock.Unlock()
		if !published[string(message)] {
			published[string(message)] = true
			events.Publish("general", &sse.Event{Data: message})
		}
	})
	log.Fatal(http.ListenAndServe(":3000", nil))
}
