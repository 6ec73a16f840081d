// Package tutti runs a client under tutti, like defineClient of tutti/user. Copy this file into a folder "tutti" of
// your module. It needs Go 1.18.
package tutti

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"
)

const (
	devicePath     = "/dev/tutti"
	defaultTimeout = 5 * time.Second
	reconnectDelay = 200 * time.Millisecond
)

var (
	// ErrRefused is returned by Send, also wrapped, if the service has refused the message permanently. Nobody may ever
	// see the message.
	ErrRefused = errors.New("refused")
	// ErrAbandoned is returned by Deliver if the connection is abandoned. The message is not reported, so do not
	// acknowledge it.
	ErrAbandoned = errors.New("the connection is abandoned")
)

// Client describes a client with connections of type C. A producer needs no Receive, and a consumer no Send. Send and
// Receive use the connection at the same time. Each context is canceled before Close.
type Client[C any] struct {
	// Connect logs in. It is called again after each failure.
	Connect func(ctx context.Context, login Login) (C, error)
	// Send confirms the message with nil, and refuses it with ErrRefused. Any other error leaves its outcome unknown.
	Send func(ctx context.Context, connection C, message Message) error
	// Receive runs once per room and connection. Its end counts as the loss of the connection.
	Receive func(ctx context.Context, connection C, subscription Subscription) error
	// Command performs an operator's command, between two sends. After an error it is not tried again.
	Command func(ctx context.Context, connection C, command Command) error
	// Close defaults to the connection's own method Close.
	Close func(connection C) error
	// Retry sends a message again until it is confirmed or refused.
	Retry bool
	// Timeout limits each Connect, Send, Command and Close. The default is 5 seconds.
	Timeout time.Duration
}

// Login is the argument of Connect. After a join or a leave, the client connects again.
type Login struct {
	Name  string
	Rooms []string
	// Lost reports that the connection has failed.
	Lost func(reason error)
}

// Message is the argument of Send. ID is the first word of Text. It is unique, and the same in each retry.
type Message struct{ Room, ID, Text string }

// Command is the argument of Command.
type Command struct {
	Name      string
	Arguments map[string]any
}

// Subscription is the argument of Receive.
type Subscription struct {
	Room string
	// After is the cursor of the latest delivery. If it is empty, begin with the room's oldest message.
	After string
	// Subscribed reports that the service has confirmed the subscription.
	Subscribed func()
	// Deliver reports a message. Call it before you acknowledge. The cursor may be empty.
	Deliver func(text, cursor string) error
}

// Run sends one message at a time, and reports outcomes and deliveries. After an error or a timeout it closes the
// connection, and connects again. It never returns, except outside tutti.
func Run[C any](client Client[C]) {
	device, err := os.OpenFile(devicePath, os.O_WRONLY, 0)
	if err != nil {
		return
	}
	if client.Timeout == 0 {
		client.Timeout = defaultTimeout
	}
	r := &runner[C]{Client: client, device: device, cursors: map[string]string{}, isOnline: true}
	r.changed = sync.NewCond(&r.mutex)
	if json.Unmarshal([]byte(os.Getenv("TUTTI_CLIENT")), &r.assignment) != nil {
		r.misused("calls tutti.Run as a server; add `role: client`")
	} else if client.Send == nil && client.Receive == nil {
		r.misused("calls tutti.Run without `Send` and `Receive`; set at least one")
	} else {
		r.run()
	}
}

type sessionState int

// An ending session starts no send, but reports deliveries until it is abandoned, because the service may count them as
// done. Invariant: a session is abandoned before the next one reads the cursors.
const (
	open sessionState = iota
	ending
	abandoned
)

// A session is one connection.
type session struct {
	state           sessionState
	subscribedRooms map[string]bool
}

// A request is one line from tutti.
type request struct {
	Kind, Room, Text string
	Command
}

type report map[string]string

type runner[C any] struct {
	Client[C]
	device   *os.File
	listens  sync.Once
	wasTried bool // An earlier attempt of the outbox's first message may have reached the service.

	mutex      sync.Mutex // Guards the fields below, and the sessions.
	changed    *sync.Cond
	assignment struct {
		Name    string
		Rooms   []string
		Durable bool // Subscriptions outlive their connections.
	}
	cursors  map[string]string
	outbox   []Message
	commands []Command
	isOnline bool
	session  *session
}

func (r *runner[C]) run() {
	for {
		s := &session{subscribedRooms: map[string]bool{}}
		r.mutex.Lock()
		for !r.isOnline {
			r.changed.Wait()
		}
		r.session = s
		lost := func(reason error) { r.fail(s, "the connection", reason) }
		login := Login{Name: r.assignment.Name, Rooms: r.assignment.Rooms, Lost: lost}
		r.mutex.Unlock()
		r.serve(s, login)
		time.Sleep(reconnectDelay)
		r.mutex.Lock()
		s.state = abandoned
		r.mutex.Unlock()
	}
}

// serve connects, sends until the session ends, and closes. A send in progress may finish.
func (r *runner[C]) serve(s *session, login Login) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	connection, err := r.connect(ctx, login)
	if err != nil {
		r.fail(s, "connect", err)
		return
	}
	if r.closerOf(connection) == nil {
		r.misused("has a connection without a method `Close`; set `Close` in tutti.Client")
		return
	}
	if r.Receive != nil {
		for _, room := range login.Rooms {
			go r.receive(ctx, s, connection, room)
		}
	}
	r.listens.Do(r.listen)
	for work := r.next(ctx, s, connection); work != nil; work = r.next(ctx, s, connection) {
		work()
	}
	cancel() // The Close of a pool waits until Receive has released its connection.
	if err := r.inTime(r.closerOf(connection), nil); err != nil {
		fmt.Println("close failed:", err)
	}
}

func (r *runner[C]) connect(ctx context.Context, login Login) (none C, err error) {
	if r.Connect == nil {
		return none, nil
	}
	var connection C
	err = r.inTime(func() (err error) {
		connection, err = r.Connect(ctx, login)
		return err
	}, func() {
		if closeLate := r.closerOf(connection); closeLate != nil {
			_ = closeLate()
		}
	})
	if err != nil {
		return none, err
	}
	return connection, nil
}

// closerOf returns nil if the connection cannot be closed.
func (r *runner[C]) closerOf(connection C) func() error {
	if r.Close != nil {
		return func() error { return r.Close(connection) }
	}
	if r.Connect == nil {
		return func() error { return nil }
	}
	switch closer := any(connection).(type) {
	case io.Closer:
		return closer.Close
	case interface{ Close() }:
		return func() error { closer.Close(); return nil }
	}
	return nil
}

// listen shows tutti that the client has logged in.
func (r *runner[C]) listen() {
	kinds := []string{"join", "leave"}
	// A client without a connection cannot log out, so its machine loses the network instead.
	if r.Connect != nil {
		kinds = append(kinds, "disconnect", "connect")
	}
	if r.Send != nil {
		kinds = append(kinds, "broadcast")
	}
	if r.Command != nil {
		kinds = append(kinds, "command")
	}
	var reports []report
	for _, kind := range kinds {
		reports = append(reports, report{"type": "listens", "kind": kind})
	}
	if r.Receive != nil {
		reports = append(reports, report{"type": "receives"})
	}
	r.report(reports...)
	input, err := os.Open(devicePath)
	must(err)
	go func() {
		for requests := json.NewDecoder(input); ; {
			var next request
			must(requests.Decode(&next))
			r.handle(next)
		}
	}()
}

func (r *runner[C]) handle(next request) {
	kind, room, text := next.Kind, next.Room, next.Text
	r.mutex.Lock()
	defer r.mutex.Unlock()
	switch kind {
	case "broadcast":
		id, _, _ := strings.Cut(text, " ")
		r.outbox = append(r.outbox, Message{Room: room, ID: id, Text: text})
	case "command":
		r.commands = append(r.commands, next.Command)
	case "connect":
		r.isOnline = true
	case "disconnect":
		r.isOnline = false
		r.end(r.session)
	case "join", "leave":
		r.assignment.Rooms = without(r.assignment.Rooms, room)
		if kind == "join" {
			r.assignment.Rooms = append(r.assignment.Rooms, room)
		}
		r.end(r.session)
	}
	r.changed.Signal()
}

// next waits for a command or the outbox's first message, and returns that work. It returns nil when the session ends.
func (r *runner[C]) next(ctx context.Context, s *session, connection C) func() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for s.state == open {
		if len(r.commands) > 0 {
			command := r.commands[0]
			r.commands = r.commands[1:]
			return func() { r.perform(ctx, s, connection, command) }
		}
		if len(r.outbox) > 0 {
			message := r.outbox[0]
			return func() { r.send(ctx, s, connection, message) }
		}
		r.changed.Wait()
	}
	return nil
}

func (r *runner[C]) perform(ctx context.Context, s *session, connection C, command Command) {
	if err := r.inTime(func() error { return r.Command(ctx, connection, command) }, nil); err != nil {
		r.fail(s, "command "+command.Name, err)
	}
}

// send ignores an answer after the time limit.
func (r *runner[C]) send(ctx context.Context, s *session, connection C, message Message) {
	err := r.inTime(func() error { return r.Send(ctx, connection, message) }, nil)
	if err != nil && !errors.Is(err, ErrRefused) {
		r.fail(s, "send", err)
		r.wasTried = true
		if r.Retry {
			return
		}
	}
	switch {
	case err == nil:
		r.report(report{"type": "accepted", "text": message.Text})
	case r.wasTried:
		r.report(report{"type": "unknown", "text": message.Text})
	default:
		r.report(report{"type": "refused", "text": message.Text, "reason": err.Error()})
	}
	r.wasTried = false
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.outbox = r.outbox[1:]
}

func (r *runner[C]) receive(ctx context.Context, s *session, connection C, room string) {
	subscribed := func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if s.state == open && !s.subscribedRooms[room] {
			s.subscribedRooms[room] = true
			r.report(report{"type": "subscribed", "room": room})
		}
	}
	deliver := func(text, cursor string) error {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if s.state == abandoned {
			return ErrAbandoned
		}
		if cursor != "" {
			r.cursors[room] = cursor
		}
		r.report(report{"type": "delivered", "room": room, "text": text})
		return nil
	}
	r.mutex.Lock()
	after, state := r.cursors[room], s.state
	r.mutex.Unlock()
	if state != open {
		return
	}
	err := r.Receive(ctx, connection, Subscription{Room: room, After: after, Subscribed: subscribed, Deliver: deliver})
	if err == nil {
		err = errors.New("it has returned before the connection was closed")
	}
	r.fail(s, "receive", err)
}

func (r *runner[C]) fail(s *session, step string, reason error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if s.state == open {
		fmt.Println(step, "failed:", reason) // The report of a stuck run quotes these lines.
		r.report(report{"type": "failed", "step": step, "reason": fmt.Sprint(reason)})
	}
	r.end(s)
}

// end needs the mutex.
func (r *runner[C]) end(s *session) {
	if s.state != open {
		return
	}
	s.state = ending
	if !r.assignment.Durable {
		for room := range s.subscribedRooms {
			r.report(report{"type": "unsubscribed", "room": room})
		}
	}
	r.changed.Signal()
}

// inTime gives up on the work after the time limit. If the work succeeds later, undo is called, unless it is nil.
func (r *runner[C]) inTime(work func() error, undo func()) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	timer := time.NewTimer(r.Timeout)
	defer timer.Stop()
	select {
	case err := <-done:
		return err
	case <-timer.C:
		go func() {
			if <-done == nil && undo != nil {
				undo()
			}
		}()
		return fmt.Errorf("no answer within %v (Timeout)", r.Timeout)
	}
}

func (r *runner[C]) misused(description string) {
	r.report(report{"type": "misused", "description": description})
}

// report makes one write, so that tutti gets the reports together.
func (r *runner[C]) report(reports ...report) {
	var lines strings.Builder
	for _, each := range reports {
		must(json.NewEncoder(&lines).Encode(each))
	}
	_, err := r.device.WriteString(lines.String())
	must(err)
}

func without(rooms []string, room string) (others []string) {
	for _, other := range rooms {
		if other != room {
			others = append(others, other)
		}
	}
	return others
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
