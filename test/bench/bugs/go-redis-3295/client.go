// A chat in a Redis stream. A send is tried once: an error reply rejects it, and a network error leaves it unknown.
// The bug needs Redis 7.0, which answers CLIENT SETINFO with an error.
package main

import (
	"context"
	"errors"
	"time"

	"client/tutti"
	"github.com/redis/go-redis/v9"
)

var pool = redis.NewClient(&redis.Options{Addr: "redis:6379", MaxRetries: -1})

func send(ctx context.Context, _ any, message tutti.Message) error {
	err := pool.XAdd(ctx, &redis.XAddArgs{Stream: message.Room, Values: []string{"text", message.Text}}).Err()
	if reply := redis.Error(nil); errors.As(err, &reply) {
		return errors.Join(tutti.ErrRejected, err)
	}
	return err
}

func receive(ctx context.Context, _ any, subscription tutti.Subscription) error {
	after := subscription.After
	if after == "" {
		after = "0"
	}
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		for _, entry := range pool.XRange(ctx, subscription.Room, "("+after, "+").Val() {
			after = entry.ID
			if err := subscription.Deliver(entry.Values["text"].(string), after); err != nil {
				return err
			}
		}
	}
	return nil
}

func main() {
	// The pool has its own timeouts, which are shorter.
	tutti.Run(tutti.Client[any]{Send: send, Receive: receive, Timeout: time.Minute})
}
