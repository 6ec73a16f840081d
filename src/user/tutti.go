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
	// The delay between connections doubles until one works: the service answers, or it lasts for the longest delay.
	minDelay = 200 * time.Millisecond
	maxDelay = 3200 * time.Millisecond
)

var (
	// ErrRefused is returned by Send, also wrapped, if the service has refused the message permanently. Nobody may ever
	// see the message.
	ErrRefused = errors.New("refused")
	// ErrAbandoned is returned by Deliver if the connection is abandoned. The message is not reported, so do not
	// acknowledge it.
	ErrAbandoned = errors.New("the connection is abandoned")

	// The client no longer waits for a call, which may still run.
	errGivenUp = errors.New("no answer")
)

// Client describes a client with connections of type C. A producer needs no Receive, and a consumer no Send. Send and
// Receive use the connection at the same time. Each context is canceled before Close.
type Client[C any] struct {
	// Connect logs in. It is called again after each failure.
	Connect func(ctx context.Context, login Login) (C, error)
	// Send confirms the message with nil, and refuses it with ErrRefused. Any other error leaves its outcome unknown.
	Send func(ctx context.Context, connection C, message Message) error
	// Pipeline replaces Send. It only writes the message, and returns a function that waits for the outcome. The next
	// message follows at once. These functions are called in order, one at a time, each with its own Timeout.
	Pipeline func(ctx context.Context, connection C, message Message) (wait func() error, err error)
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
	Name string
	// Device is unique for each client. It differs from Name only for the further devices of a user.
	Device string
	Rooms  []string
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
	// Deliver reports a message. Call it before you acknowledge. It blocks during the fault slow-handler. The cursor may
	// be empty.
	Deliver func(text, cursor string) error
	// Show reports the whole list that the user sees now. Call it after each change, instead of Deliver.
	Show func(list List, cursor string) error
}

// List is the argument of Show.
type List struct {
	Entries   []Entry // Oldest first.
	FromStart bool    // No older page is left to load.
}

// Entry is a message in a List.
type Entry struct {
	Text    string
	Pending bool // It is not settled yet, like a local echo.
}

// Run sends messages in order, and reports outcomes and deliveries. After an error or a timeout it closes the
// connection, and connects again with a backoff. It never returns, except outside tutti. With users in the scenario,
// one process runs many such clients, so keep the state of each in its connection.
func Run[C any](client Client[C]) {
	output, err := os.OpenFile(devicePath, os.O_WRONLY, 0)
	if err != nil {
		return
	}
	if client.Timeout == 0 {
		client.Timeout = defaultTimeout
	}
	p := &process[C]{client: client, output: output, runners: map[string]*runner[C]{}}
	var own assignment
	if json.Unmarshal([]byte(os.Getenv("TUTTI_CLIENT")), &own) != nil {
		p.misused("calls tutti.Run as a server; add `role: client`")
	} else if client.Send != nil && client.Pipeline != nil {
		p.misused("calls tutti.Run with both `Send` and `Pipeline`; set only one")
	} else if client.Send == nil && client.Pipeline == nil && client.Receive == nil {
		p.misused("calls tutti.Run without `Send` and `Receive`; set at least one")
	} else {
		p.run(own)
	}
}

// An assignment is the value of TUTTI_CLIENT, or a request "login".
type assignment struct {
	Name, Device string
	Rooms        []string
	Durable      bool // Subscriptions outlive their connections.
	Shared       bool // The process may run further users. Each request and report then names its device.
}

// A process runs its own user, and each further one that tutti logs in.
type process[C any] struct {
	client  Client[C]
	output  *os.File
	reads   sync.Once
	runners map[string]*runner[C] // By the device of their requests. Once requests are read, only their reader uses it.
}

func (p *process[C]) run(own assignment) {
	r := p.add(own)
	if own.Shared {
		p.report(report{"type": "listens", "kind": "login"})
		p.reads.Do(p.readRequests)
	}
	r.run()
}

func (p *process[C]) add(user assignment) *runner[C] {
	r := &runner[C]{Client: p.client, process: p, assignment: user, delay: minDelay, isOnline: true}
	r.cursors = map[string]string{}
	r.changed = sync.NewCond(&r.mutex)
	if user.Shared {
		r.tag = user.Device
	}
	p.runners[r.tag] = r
	return r
}

func (p *process[C]) readRequests() {
	input, err := os.Open(devicePath)
	must(err)
	go func() {
		for lines := json.NewDecoder(input); ; {
			var next request
			must(lines.Decode(&next))
			if next.Kind == "login" {
				go p.add(next.assignment).run()
			} else {
				p.runners[next.Device].handle(next)
			}
		}
	}()
}

func (p *process[C]) misused(description string) {
	p.report(report{"type": "misused", "description": description})
}

// report makes one write, so that tutti gets the reports together.
func (p *process[C]) report(reports ...report) {
	var lines strings.Builder
	for _, each := range reports {
		must(json.NewEncoder(&lines).Encode(each))
	}
	_, err := p.output.WriteString(lines.String())
	must(err)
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
	cancel          func() // Cancels the context of its calls. A disconnect does that at once.
	subscribedRooms map[string]bool
	sends           []send     // The sends whose outcome is not reported yet, oldest first.
	mayOverlap      bool       // The newest send is written, and is part of a pipeline.
	retries         []outgoing // The messages of failed sends, oldest first. The next session begins with them.
}

type outgoing struct {
	Message
	wasTried bool // An earlier attempt may have reached the service.
}

type send struct {
	outgoing
	wait func() error
}

type delivery struct {
	room, cursor string
	report       report
}

// A hold lasts as long as the fault slow-handler.
type hold struct{ deliveries []delivery }

// A request is one line from tutti.
type request struct {
	Kind, Room, Text string
	IsOn             bool
	Arguments        map[string]any
	assignment       // Name is also that of a command.
}

type report map[string]any

type runner[C any] struct {
	Client[C]
	process *process[C]
	tag     string // The device in its reports, if the process is shared.
	listens sync.Once

	mutex      sync.Mutex // Guards the fields below, and the sessions.
	changed    *sync.Cond
	assignment assignment
	cursors    map[string]string
	outbox     []outgoing
	commands   []Command
	hold       *hold
	delay      time.Duration
	isOnline   bool
	session    *session
}

func (r *runner[C]) run() {
	for {
		ctx, cancel := context.WithCancel(context.Background())
		s := &session{cancel: cancel, subscribedRooms: map[string]bool{}}
		r.mutex.Lock()
		for !r.isOnline {
			r.changed.Wait()
		}
		r.session = s
		lost := func(reason error) { r.fail(s, "the connection", reason) }
		login := Login{Name: r.assignment.Name, Device: r.assignment.Device, Rooms: r.assignment.Rooms, Lost: lost}
		r.mutex.Unlock()
		r.serve(ctx, s, login)
		r.abandon(s)
		r.backOff()
	}
}

// abandon waits for the held messages, and for those that the client's code has buffered behind them.
func (r *runner[C]) abandon(s *session) {
	isHolding := func() bool { return r.hold != nil && len(r.hold.deliveries) > 0 }
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for s.state != abandoned {
		for isHolding() {
			r.changed.Wait()
		}
		r.mutex.Unlock()
		time.Sleep(minDelay)
		r.mutex.Lock()
		if !isHolding() {
			s.state = abandoned
		}
	}
}

// backOff waits for the part of the delay that abandon has left. A reset of the delay ends the wait.
func (r *runner[C]) backOff() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	isDue := false
	timer := time.AfterFunc(r.delay-minDelay, func() { r.change(func() { isDue = true }) })
	defer timer.Stop()
	for !isDue && r.delay > minDelay {
		r.changed.Wait()
	}
	if r.delay < maxDelay {
		r.delay *= 2
	}
}

// serve connects, sends until the session ends, and closes. The sends in progress may finish, unless it is broken.
func (r *runner[C]) serve(ctx context.Context, s *session, login Login) {
	defer s.cancel()
	connection, err := r.connect(ctx, login)
	if err != nil {
		r.fail(s, "connect", err)
		return
	}
	if r.closerOf(connection) == nil {
		r.process.misused("has a connection without a method `Close`; set `Close` in tutti.Client")
		return
	}
	if r.Receive != nil {
		for _, room := range login.Rooms {
			go r.receive(ctx, s, connection, room)
		}
	}
	r.listens.Do(r.listen)
	connected := time.Now()
	for work := r.next(ctx, s, connection); work != nil; work = r.next(ctx, s, connection) {
		work()
	}
	r.mutex.Lock()
	if time.Since(connected) >= maxDelay {
		r.delay = minDelay
	}
	for len(s.sends) > 0 {
		r.changed.Wait()
	}
	r.outbox = append(s.retries, r.outbox...)
	r.mutex.Unlock()
	s.cancel() // The Close of a pool waits until Receive has released its connection.
	if err := r.inTime(context.Background(), r.closerOf(connection), nil); err != nil {
		r.logFailure("close", err)
	}
}

func (r *runner[C]) connect(ctx context.Context, login Login) (none C, err error) {
	if r.Connect == nil {
		return none, nil
	}
	var connection C
	err = r.inTime(ctx, func() (err error) {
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

func (r *runner[C]) canSend() bool {
	return r.Send != nil || r.Pipeline != nil
}

// listen shows tutti that the client has logged in.
func (r *runner[C]) listen() {
	kinds := []string{"join", "leave"}
	// A client without a connection keeps trying while its machine is offline. A shared machine stays online.
	if r.Connect != nil || r.tag != "" {
		kinds = append(kinds, "disconnect", "connect")
	}
	if r.canSend() {
		kinds = append(kinds, "broadcast")
	}
	if r.Receive != nil {
		kinds = append(kinds, "hold")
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
	r.process.reads.Do(r.process.readRequests)
}

func (r *runner[C]) handle(next request) {
	kind, room, text := next.Kind, next.Room, next.Text
	r.mutex.Lock()
	defer r.mutex.Unlock()
	switch kind {
	case "broadcast":
		id, _, _ := strings.Cut(text, " ")
		r.outbox = append(r.outbox, outgoing{Message: Message{Room: room, ID: id, Text: text}})
	case "command":
		r.commands = append(r.commands, Command{next.Name, next.Arguments})
	case "hold":
		r.release()
		if next.IsOn {
			r.hold = &hold{}
		}
	case "connect":
		r.isOnline = true
	case "disconnect":
		r.isOnline = false
		r.endOnRequest()
		r.session.cancel() // No answer comes over a broken connection.
	case "join", "leave":
		r.assignment.Rooms = without(r.assignment.Rooms, room)
		if kind == "join" {
			r.assignment.Rooms = append(r.assignment.Rooms, room)
		}
		r.endOnRequest()
	}
	r.changed.Broadcast()
}

// next starts sends until a command is due, and returns that work. It returns nil when the session ends.
func (r *runner[C]) next(ctx context.Context, s *session, connection C) func() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for s.state == open {
		isIdle := len(s.sends) == 0
		if len(r.commands) > 0 && isIdle {
			command := r.commands[0]
			r.commands = r.commands[1:]
			return func() { r.perform(ctx, s, connection, command) }
		}
		if len(r.commands) == 0 && len(r.outbox) > 0 && (isIdle || s.mayOverlap) {
			r.startSend(ctx, s, connection)
		}
		r.changed.Wait()
	}
	return nil
}

func (r *runner[C]) perform(ctx context.Context, s *session, connection C, command Command) {
	if err := r.inTime(ctx, func() error { return r.Command(ctx, connection, command) }, nil); err != nil {
		r.fail(s, "command "+command.Name, err)
	}
}

// startSend sends the outbox's first message. It needs the mutex.
func (r *runner[C]) startSend(ctx context.Context, s *session, connection C) {
	message := r.outbox[0]
	r.outbox = r.outbox[1:]
	written := make(chan func() error, 1)
	go func() { written <- r.write(ctx, s, connection, message.Message) }()
	s.mayOverlap = false
	s.sends = append(s.sends, send{message, func() error { return (<-written)() }})
	if len(s.sends) == 1 {
		go r.awaitAnswers(ctx, s, s.sends[0])
	}
}

// write returns a function that waits for the outcome.
func (r *runner[C]) write(ctx context.Context, s *session, connection C, message Message) func() error {
	if r.Pipeline == nil {
		return func() error { return r.Send(ctx, connection, message) }
	}
	wait, err := r.Pipeline(ctx, connection, message)
	if err != nil {
		return func() error { return err }
	}
	r.change(func() { s.mayOverlap = true })
	return wait
}

// awaitAnswers awaits the answers in order. Once it has given up one, it gives up all sends of the session.
func (r *runner[C]) awaitAnswers(ctx context.Context, s *session, oldest send) {
	var err error
	for hasMore := true; hasMore; {
		if !errors.Is(err, errGivenUp) {
			err = r.inTime(ctx, oldest.wait, nil)
		}
		if err != nil && !errors.Is(err, ErrRefused) {
			r.fail(s, "send", err)
		}
		r.change(func() {
			r.reportOutcome(s, oldest.outgoing, err)
			s.sends = s.sends[1:]
			if hasMore = len(s.sends) > 0; hasMore {
				oldest = s.sends[0]
			}
		})
	}
}

// reportOutcome needs the mutex. The message is the oldest of the session's sends.
func (r *runner[C]) reportOutcome(s *session, message outgoing, err error) {
	isAnswered := err == nil || errors.Is(err, ErrRefused)
	if isAnswered {
		r.delay = minDelay
	} else if r.Retry {
		s.retries = append(s.retries, outgoing{message.Message, true})
	}
	switch {
	case err == nil:
		r.report(report{"type": "accepted", "text": message.Text})
	case isAnswered && !message.wasTried:
		r.report(report{"type": "refused", "text": message.Text, "reason": err.Error()})
	// A retry may arrive after a later send. "unknown" exempts it from sender order, and "accepted" may still follow.
	case isAnswered || !r.Retry || len(s.sends) > 1:
		r.report(report{"type": "unknown", "text": message.Text})
	}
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
	submit := func(message delivery) error {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if s.state == abandoned {
			return ErrAbandoned
		}
		held := r.hold
		if held == nil {
			r.reportDelivery(message)
			return nil
		}
		held.deliveries = append(held.deliveries, message)
		r.report(report{"type": "held"})
		for r.hold == held {
			r.changed.Wait()
		}
		return nil
	}
	deliver := func(text, cursor string) error {
		return submit(delivery{room, cursor, report{"type": "delivered", "room": room, "text": text}})
	}
	show := func(list List, cursor string) error { return submit(delivery{room, cursor, list.report(room)}) }
	r.mutex.Lock()
	after, state := r.cursors[room], s.state
	r.mutex.Unlock()
	if state != open {
		return
	}
	subscription := Subscription{Room: room, After: after, Subscribed: subscribed, Deliver: deliver, Show: show}
	err := r.Receive(ctx, connection, subscription)
	if err == nil {
		err = errors.New("it has returned before the connection was closed")
	}
	r.fail(s, "receive", err)
}

// release needs the mutex.
func (r *runner[C]) release() {
	if r.hold == nil {
		return
	}
	for _, each := range r.hold.deliveries {
		r.reportDelivery(each)
	}
	r.hold = nil
}

// reportDelivery needs the mutex.
func (r *runner[C]) reportDelivery(message delivery) {
	if message.cursor != "" {
		r.cursors[message.room] = message.cursor
	}
	r.delay = minDelay
	r.report(message.report)
}

func (list List) report(room string) report {
	texts := []string{}
	pending := []int{}
	for index, entry := range list.Entries {
		texts = append(texts, entry.Text)
		if entry.Pending {
			pending = append(pending, index)
		}
	}
	return report{"type": "shows", "room": room, "texts": texts, "pending": pending, "fromStart": list.FromStart}
}

func (r *runner[C]) fail(s *session, step string, reason error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if s.state == open {
		r.logFailure(step, reason)
		r.report(report{"type": "failed", "step": step, "reason": fmt.Sprint(reason)})
	}
	r.end(s)
}

// endOnRequest needs the mutex.
func (r *runner[C]) endOnRequest() {
	r.delay = minDelay
	r.end(r.session)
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
	r.changed.Broadcast()
}

// change runs update with the mutex, and wakes all that wait for a change.
func (r *runner[C]) change(update func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	update()
	r.changed.Broadcast()
}

// inTime gives up on the work after the time limit, or when ctx is canceled. If the work succeeds later, undo is
// called, unless it is nil.
func (r *runner[C]) inTime(ctx context.Context, work func() error, undo func()) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	timer := time.NewTimer(r.Timeout)
	defer timer.Stop()
	var reason error
	select {
	case err := <-done:
		return err
	case <-timer.C:
		reason = fmt.Errorf("%w within %v (Timeout)", errGivenUp, r.Timeout)
	case <-ctx.Done():
		reason = fmt.Errorf("%w: the client is disconnected", errGivenUp)
	}
	go func() {
		if <-done == nil && undo != nil {
			undo()
		}
	}()
	return reason
}

func (r *runner[C]) report(reports ...report) {
	for _, each := range reports {
		if r.tag != "" {
			each["device"] = r.tag
		}
	}
	r.process.report(reports...)
}

// logFailure prints a line that the report of a stuck run quotes.
func (r *runner[C]) logFailure(step string, reason error) {
	if r.tag != "" {
		step = r.tag + ": " + step
	}
	fmt.Println(step, "failed:", reason)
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
