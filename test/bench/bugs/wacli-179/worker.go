// A worker of the queue. It runs one job at a time in the background, and a panic does not end the process.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"worker/tutti"
)

type job struct {
	ID   string `json:"id"`
	Text string `json:"text,omitempty"`
}

var client = http.Client{Timeout: 15 * time.Second}

// post returns the job in the answer, if there is one.
func post(path string, body job) (answer *job, err error) {
	content, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	response, err := client.Post("http://server:3000/"+path, "application/json", bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", path, response.Status)
	}
	err = json.NewDecoder(response.Body).Decode(&answer)
	return answer, err
}

func logPanic() {
	if reason := recover(); reason != nil {
		log.Println("recovered:", reason)
	}
}

// runNext leaves a job unfinished if its handler fails, so the queue offers the job again.
func runNext(handle func(job) error) error {
	if os.Getenv("VERSION") == "fixed" {
		defer logPanic()
	}
	next, err := post("take", job{})
	if err != nil || next == nil {
		return err
	}
	if err := handle(*next); err != nil {
		return err
	}
	_, err = post("finish", job{ID: next.ID})
	return err
}

func work(ctx context.Context, handle func(job) error) {
	defer logPanic()
	for ctx.Err() == nil {
		if err := runNext(handle); err != nil {
			log.Println(err)
			time.Sleep(500 * time.Millisecond)
		}
	}
}

func main() {
	tutti.Run(tutti.Client[struct{}]{
		NoReconnect: true,
		Receive: func(ctx context.Context, _ struct{}, subscription tutti.Subscription) error {
			subscription.Subscribed()
			go work(ctx, func(next job) error { return subscription.Deliver(next.Text, "") })
			<-ctx.Done()
			return nil
		},
	})
}
