// Package tutti runs a client under tutti, like defineClient of tutti/user. Copy this file into a folder "tutti" of
// your module. It needs Go 1.27.
package tutti

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	devicePath     = "/dev/tutti"
	defaultTimeout = 5 * time.Second
	// A failing handler works for this time first, so that further messages queue up in the library.
	workTime = 100 * time.Millisecond
	// The delay before a reconnect or after a rate limit doubles until the service works, or a connection lasts for the
	// longest delay. Jitter makes each wait up to twice as long, so that many users do not return in lockstep.
	minDelay        = 200 * time.Millisecond
	defaultMaxDelay = 3200 * time.Millisecond
	maxRetryAfter   = 24 * time.Hour // A longer wait could overflow a timer.
)

var (
	// ErrRejected is returned, also wrapped, if the service has rejected a message or a change permanently. Nobody may
	// ever see it.
	ErrRejected = errors.New("rejected")
	// ErrAbandoned is returned by Deliver if the connection is abandoned. The message is not reported, so do not
	// acknowledge it.
	ErrAbandoned = errors.New("the connection is abandoned")
	// ErrHandler is returned by Deliver for one message, as a bug in an application's handler would. Return it from your
	// callback to the library that has called it. If that callback has no result, panic with it or drop the message,
	// whichever your real handler does.
	ErrHandler = errors.New("the handler fails once (tutti's fault handler-error)")

	// The client no longer waits for a call, which may still run.
	errGivenUp = errors.New("no answer")
)

// RateLimited is returned, also wrapped, if the service has not performed a request because of a rate limit. The client
// waits for RetryAfter and its own backoff, and calls your function again, with a new time limit. It never repeats Setup,
// Command, or a message of a size that the scenario does not state.
type RateLimited struct{ RetryAfter time.Duration }

func (limit RateLimited) Error() string {
	if limit.RetryAfter <= 0 {
		return "rate limited"
	}
	return fmt.Sprintf("rate limited for %.0f s", math.Ceil(limit.RetryAfter.Seconds()))
}

// RateLimitedBy returns the error for a response with the status 429. Pass the response's Header.
func RateLimitedBy(header interface{ Get(name string) string }) RateLimited {
	value := strings.TrimSpace(header.Get("Retry-After"))
	seconds, err := strconv.ParseFloat(value, 64)
	if err != nil || strings.Trim(value, "0123456789.") != "" {
		// A date counts from the response's own Date, because the clocks of two machines may differ.
		now := timeOf(header.Get("Date"))
		if now.IsZero() {
			now = time.Now()
		}
		seconds = timeOf(value).Sub(now).Seconds()
	}
	seconds = min(max(seconds, 0), maxRetryAfter.Seconds())
	return RateLimited{time.Duration(seconds * float64(time.Second))}
}

// timeOf parses an HTTP date (RFC 9110, section 5.6.7), and returns zero if it is invalid. With http.ParseTime, each
// client would have to link net/http.
func timeOf(date string) time.Time {
	for _, layout := range []string{time.RFC1123, time.RFC850, time.ANSIC} {
		if parsed, err := time.Parse(layout, date); err == nil {
			return parsed
		}
	}
	return time.Time{}
}

// asRateLimited also accepts a pointer, because that is an error too.
func asRateLimited(err error) (RateLimited, bool) {
	if pointer, isLimited := errors.AsType[*RateLimited](err); isLimited {
		return *pointer, true
	}
	return errors.AsType[RateLimited](err)
}

// Client describes a client with connections of type C. A producer needs no Receive, and a consumer no Send. Send and
// Receive use the connection at the same time. Each context is canceled before Close.
type Client[C any] struct {
	// Setup creates accounts and rooms, and returns a value for json.Marshal. It runs once per run, before any login.
	Setup func(ctx context.Context, population Population) (any, error)
	// Connect logs in. It is called again after each failure.
	Connect func(ctx context.Context, login Login) (C, error)
	// Send acknowledges the message with nil, and rejects it with ErrRejected. After RateLimited it is repeated. Any
	// other error leaves its outcome unknown.
	Send func(ctx context.Context, connection C, message Message) error
	// Pipeline replaces Send. It only writes the message, and returns a function that waits for the outcome. The next
	// message follows at once. These functions are called in order, one at a time, each with its own Timeout.
	Pipeline func(ctx context.Context, connection C, message Message) (wait func() error, err error)
	// Edit replaces the text of one of the user's own messages. A change is acknowledged and rejected like a message, but
	// never pipelined, and repeated only after RateLimited. Edit and Delete need a Receive that reports lists.
	Edit func(ctx context.Context, connection C, message Message) error
	// Delete deletes one of the user's own messages, which an earlier process may have sent.
	Delete func(ctx context.Context, connection C, deletion Deletion) error
	// Kick removes another member from the room.
	Kick func(ctx context.Context, connection C, removal Removal) error
	// Receive runs once per room and connection. Its end counts as the loss of the connection, except with NoReconnect.
	Receive func(ctx context.Context, connection C, subscription Subscription) error
	// Command performs an operator's command, between two sends. After an error it is not tried again.
	Command func(ctx context.Context, connection C, command Command) error
	// Close defaults to the connection's own method Close.
	Close func(connection C) error
	// NoReconnect is for a connection, such as an SDK, that reconnects, retries and times out by itself. Once Connect has
	// succeeded, only a join or a leave calls it again, and only Close has a time limit.
	NoReconnect bool
	// Retry sends a message again until it is acknowledged or rejected, unless the service refuses a size that the
	// scenario does not state.
	Retry bool
	// Timeout limits each Connect, Send, change, Command and Close. The default is 5 seconds.
	Timeout time.Duration
	// MaxReconnectDelay is the longest delay between two attempts to connect, and the longest backoff after RateLimited.
	// Raise it if the service limits the rate of connections. The default is 3.2 seconds.
	MaxReconnectDelay time.Duration
}

// Population is the argument of Setup. Names has all users that may log in, including the fresh clients of the final reads.
type Population struct{ Names, Rooms []string }

// Login is the argument of Connect. After a join or a leave, the client connects again.
type Login struct {
	Name string
	// Device is unique for each client. It differs from Name only for the further devices of a user.
	Device string
	Rooms  []string
	// Setup is the result of Setup, which another client program may have defined.
	Setup json.RawMessage
	// Lost reports that the connection has failed. With NoReconnect that only ends the subscriptions, until the next
	// Subscribed.
	Lost func(reason error)
}

// Message is the argument of Send and Edit. ID is the first word of Text. It is unique, and the same in each retry.
type Message struct{ Room, ID, Text string }

// Deletion is the argument of Delete.
type Deletion struct{ Room, ID string }

// Removal is the argument of Kick. Name is the member to remove.
type Removal struct{ Room, Name string }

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
	// Subscribed reports that the service has acknowledged the subscription.
	Subscribed func()
	// Deliver reports a message. Call it before you acknowledge. It blocks during the fault slow-handler, and returns
	// ErrHandler for the fault handler-error. The cursor may be empty.
	Deliver func(text, cursor string) error
	// Show reports the whole list that the user sees now. Call it after each change, instead of Deliver.
	Show func(list List, cursor string) error
}

// List is the argument of Show.
type List struct {
	Entries   []Entry // Oldest first.
	FromStart bool    // No older page is left to load.
	State     any     // For json.Marshal. A device must end with the same state as a new device of its user.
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
	input, err := os.Open(devicePath)
	must(err)
	p := &process[C]{client: client, output: output, requests: json.NewDecoder(input), runners: map[string]*runner[C]{}}
	var own assignment
	if json.Unmarshal([]byte(os.Getenv("TUTTI_CLIENT")), &own) != nil {
		p.misused("calls tutti.Run as a server; add `role: client`")
	} else if client.Send != nil && client.Pipeline != nil {
		p.misused("calls tutti.Run with both `Send` and `Pipeline`; set only one")
	} else if client.Send == nil && client.Pipeline == nil && client.Receive == nil {
		p.misused("calls tutti.Run without `Send` and `Receive`; set at least one")
	} else if client.NoReconnect && (client.Retry || client.Timeout != 0) {
		p.misused("has `NoReconnect` and `Retry` or `Timeout`; leave retries and time limits to the connection")
	} else if client.MaxReconnectDelay != 0 && client.MaxReconnectDelay < 2*minDelay {
		p.misused(fmt.Sprintf("has %v as `MaxReconnectDelay`; set at least %v", client.MaxReconnectDelay, 2*minDelay))
	} else {
		p.run(own)
	}
}

// An assignment is the value of TUTTI_CLIENT, or a request "login".
type assignment struct {
	Name, Device string
	Rooms        []string
	Durable      bool // Subscriptions outlive their connections.
	IsQueue      bool // The rooms are work queues.
	Shared       bool // The process may run further users. Each request and report then names its device.
	AwaitsStart  bool // Another process may have a setup.
}

// A process runs its own user, and each further one that tutti logs in.
type process[C any] struct {
	client   Client[C]
	output   *os.File
	requests *json.Decoder
	setup    json.RawMessage
	reads    sync.Once
	runners  map[string]*runner[C] // By the device of their requests. Once requests are read, only their reader uses it.
}

func (p *process[C]) run(own assignment) {
	p.client.Timeout = cmp.Or(p.client.Timeout, defaultTimeout)
	p.client.MaxReconnectDelay = cmp.Or(p.client.MaxReconnectDelay, defaultMaxDelay)
	if p.client.Setup != nil || own.AwaitsStart {
		p.awaitSetup()
	}
	r := p.add(own)
	if own.Shared {
		p.report(report{"type": "listens", "kind": "login"})
		p.reads.Do(p.readRequests)
	}
	r.run()
}

// awaitSetup waits for the result. tutti chooses the process that runs the setup.
func (p *process[C]) awaitSetup() {
	if p.client.Setup != nil {
		p.report(report{"type": "listens", "kind": "setup"})
	}
	p.report(report{"type": "listens", "kind": "start"})
	next := p.nextRequest()
	for ; next.Kind == "setup"; next = p.nextRequest() {
		if result, err := p.client.Setup(context.Background(), Population{next.Names, next.Rooms}); err != nil {
			p.report(report{"type": "prepared", "error": err.Error()})
		} else {
			p.report(report{"type": "prepared", "result": p.copyOfJSON(result, "has a `Setup` with a result")})
		}
	}
	p.setup = next.Setup
}

func (p *process[C]) copyOfJSON(value any, subject string) json.RawMessage {
	encoded, err := json.Marshal(value)
	if err != nil {
		p.misused(fmt.Sprintf("%s that is no JSON (%v)", subject, err))
	}
	return encoded
}

func (p *process[C]) nextRequest() (next request) {
	must(p.requests.Decode(&next))
	return next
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
	go func() {
		for {
			if next := p.nextRequest(); next.Kind == "login" {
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
	state            sessionState
	cancel           func()        // Cancels the context of its calls. A disconnect does that at once.
	isUrgent         bool          // The user has asked for a new connection, so the next session begins without a backoff.
	retryAfter       time.Duration // If a rate limit has ended the session: the wait that the service asks for.
	subscribedRooms  map[string]bool
	establishedRooms map[string]bool // The rooms in which it has subscribed or received.
	removedRooms     map[string]bool // The rooms from which another user removes this one.
	sends            []*send         // The sends whose outcome is not reported yet, oldest first.
	mayOverlap       bool            // The newest send is written, and is part of a pipeline.
	retries          []outgoing      // The messages to repeat, oldest first. They return to the outbox when no send is in progress.
}

// establish notes that the session works in the room, and returns whether to report that. A session that was still
// subscribing at a removal may have joined again by itself, so its messages would prove no leak.
func (s *session) establish(room string) bool {
	if !s.removedRooms[room] {
		s.establishedRooms[room] = true
	}
	return s.establishedRooms[room]
}

// An outgoing is a message, or a change.
type outgoing struct {
	Message
	change      *request
	isOversized bool // The service may refuse the message for good, because of its size.
	wasTried    bool // An earlier attempt may have reached the service.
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
	Kind, Room, ID, Text string
	Change               int
	Names                []string
	Setup                json.RawMessage
	IsOn                 bool
	IsOversized, IsRetry bool
	Arguments            map[string]any
	assignment           // Name is also that of a command, or of the member to remove.
}

type report map[string]any

type runner[C any] struct {
	Client[C]
	process *process[C]
	tag     string // The device in its reports, if the process is shared.
	listens sync.Once

	mutex       sync.Mutex // Guards the fields below, and the sessions.
	changed     *sync.Cond
	assignment  assignment
	cursors     map[string]string
	outbox      []outgoing
	commands    []Command
	hold        *hold
	hasCallback bool // Deliver has been called.
	isFailing   bool // The fault handler-error waits for the next call of Deliver.
	delay       time.Duration
	pauseCount  int // The waits for a rate limit that hold back the outbox. They outlast a session.
	isOnline    bool
	session     *session
}

func (r *runner[C]) run() {
	for {
		ctx, cancel := context.WithCancel(context.Background())
		s := &session{cancel: cancel, subscribedRooms: map[string]bool{}}
		s.establishedRooms = map[string]bool{}
		s.removedRooms = map[string]bool{}
		r.mutex.Lock()
		for !r.isOnline {
			r.changed.Wait()
		}
		r.session = s
		login := Login{Name: r.assignment.Name, Device: r.assignment.Device, Rooms: r.assignment.Rooms}
		login.Setup = r.process.setup
		login.Lost = func(reason error) {
			r.fail(s, "the connection", reason)
			r.change(func() {
				r.reportFailed(s.sends...)
				r.unsubscribe(s, login.Rooms...)
			})
		}
		r.mutex.Unlock()
		r.serve(ctx, s, login)
		r.change(func() { r.end(s) })
		r.abandon(s)
		r.backOff(s)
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

// backOff waits for the part of the delay that abandon has left.
func (r *runner[C]) backOff(s *session) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	isDue := false
	timer := time.AfterFunc(s.retryAfter+r.jitteredDelay()-minDelay, func() { r.change(func() { isDue = true }) })
	defer timer.Stop()
	for !isDue && !s.isUrgent {
		r.changed.Wait()
	}
	r.doubleDelay()
}

// jitteredDelay needs the mutex.
func (r *runner[C]) jitteredDelay() time.Duration {
	return r.delay + rand.N(r.delay)
}

// doubleDelay needs the mutex.
func (r *runner[C]) doubleDelay() {
	r.delay = min(2*r.delay, r.MaxReconnectDelay/2)
}

// afterRateLimit needs the mutex. It waits in the background, and then calls resume with the mutex. The repeats have no
// limit here: a service that never lets a step through makes no progress, so the run is stuck after heal.within.
func (r *runner[C]) afterRateLimit(step string, limit RateLimited, resume func()) {
	r.reportFailure(step, limit)
	time.AfterFunc(limit.RetryAfter+r.jitteredDelay(), func() { r.change(resume) })
	r.doubleDelay()
}

// pauseOutbox needs the mutex.
func (r *runner[C]) pauseOutbox(step string, limit RateLimited) {
	r.pauseCount++
	r.afterRateLimit(step, limit, func() { r.pauseCount-- })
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
	r.listens.Do(r.listen)
	if r.Receive != nil {
		for _, room := range login.Rooms {
			go r.receive(ctx, s, connection, room)
		}
	}
	connected := time.Now()
	for work := r.next(ctx, s, connection); work != nil; work = r.next(ctx, s, connection) {
		work()
	}
	r.mutex.Lock()
	if time.Since(connected) >= r.MaxReconnectDelay {
		r.delay = minDelay
	}
	for len(s.sends) > 0 {
		r.changed.Wait()
	}
	r.outbox = append(s.retries, r.outbox...)
	r.mutex.Unlock()
	s.cancel() // The Close of a pool waits until Receive has released its connection.
	if err := r.withTimeout(context.Background(), r.closerOf(connection), nil); err != nil {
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
	kinds := []string{"join", "leave", "removed"}
	// A client without a connection keeps trying while its machine is offline. A shared machine stays online.
	// tutti takes the whole machine offline for a client that does not listen.
	if !r.NoReconnect && (r.Connect != nil || r.tag != "") {
		kinds = append(kinds, "disconnect", "connect")
	}
	if r.canSend() {
		kinds = append(kinds, "broadcast")
	}
	if r.Receive != nil {
		kinds = append(kinds, "hold", "forget")
	}
	if r.Edit != nil {
		kinds = append(kinds, "edit")
	}
	if r.Delete != nil {
		kinds = append(kinds, "delete")
	}
	if r.Kick != nil {
		kinds = append(kinds, "kick")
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
		message := Message{Room: room, ID: id, Text: text}
		r.outbox = append(r.outbox, outgoing{Message: message, isOversized: next.IsOversized, wasTried: next.IsRetry})
	case "edit", "delete", "kick":
		r.outbox = append(r.outbox, outgoing{change: &next})
	case "removed":
		r.assignment.Rooms = without(r.assignment.Rooms, room)
		r.session.removedRooms[room] = true
	case "command":
		r.commands = append(r.commands, Command{next.Name, next.Arguments})
	case "hold":
		r.release()
		if next.IsOn {
			r.hold = &hold{}
		}
	case "fail-handler":
		r.isFailing = next.IsOn
	case "forget":
		r.cursors = map[string]string{}
		r.endOnRequest()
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

// next starts sends until a command or a change is due, and returns that work. It returns nil when the session ends.
func (r *runner[C]) next(ctx context.Context, s *session, connection C) func() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for s.state == open {
		isIdle := len(s.sends) == 0
		if isIdle && len(s.retries) > 0 {
			r.outbox = append(s.retries, r.outbox...)
			s.retries = nil
		}
		if r.pauseCount > 0 || len(s.retries) > 0 {
			r.changed.Wait()
			continue
		}
		if len(r.commands) > 0 && isIdle {
			command := r.commands[0]
			r.commands = r.commands[1:]
			return func() { r.perform(ctx, s, connection, command) }
		}
		if len(r.commands) == 0 && len(r.outbox) > 0 {
			change := r.outbox[0].change
			if change != nil && isIdle {
				r.outbox = r.outbox[1:]
				return func() { r.performChange(ctx, s, connection, *change) }
			}
			if change == nil && (isIdle || s.mayOverlap) {
				r.startSend(ctx, s, connection)
			}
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

func (r *runner[C]) performChange(ctx context.Context, s *session, connection C, change request) {
	err := r.inTime(ctx, func() error {
		switch change.Kind {
		case "edit":
			return r.Edit(ctx, connection, Message{change.Room, change.ID, change.Text})
		case "delete":
			return r.Delete(ctx, connection, Deletion{change.Room, change.ID})
		}
		return r.Kick(ctx, connection, Removal{change.Room, change.Name})
	}, nil)
	if limit, isLimited := asRateLimited(err); isLimited {
		r.change(func() {
			r.outbox = append([]outgoing{{change: &change}}, r.outbox...)
			r.pauseOutbox(change.Kind, limit)
		})
		return
	}
	changed := report{"type": "changed", "change": change.Change, "outcome": "acknowledged"}
	if err != nil {
		changed["outcome"], changed["reason"] = "rejected", err.Error()
	}
	if err == nil || errors.Is(err, ErrRejected) {
		r.change(func() { r.delay = minDelay })
	} else {
		changed["outcome"] = "unknown"
		r.fail(s, change.Kind, err)
	}
	r.report(changed)
}

// startSend sends the outbox's first message. It needs the mutex.
func (r *runner[C]) startSend(ctx context.Context, s *session, connection C) {
	message := r.outbox[0]
	r.outbox = r.outbox[1:]
	r.report(report{"type": "sending", "text": message.ID})
	written := make(chan func() error, 1)
	go func() { written <- r.write(ctx, s, connection, message.Message) }()
	s.mayOverlap = false
	s.sends = append(s.sends, &send{outgoing: message, wait: func() error { return (<-written)() }})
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
func (r *runner[C]) awaitAnswers(ctx context.Context, s *session, oldest *send) {
	var err error
	for hasMore := true; hasMore; {
		if !errors.Is(err, errGivenUp) {
			err = r.inTime(ctx, oldest.wait, nil)
		}
		_, isLimited := asRateLimited(err)
		if err != nil && !isLimited && !errors.Is(err, ErrRejected) {
			r.fail(s, "send", err)
		}
		r.change(func() {
			r.reportOutcome(s, oldest, err)
			s.sends = s.sends[1:]
			if hasMore = len(s.sends) > 0; hasMore {
				oldest = s.sends[0]
			}
		})
	}
}

// reportFailed needs the mutex. tutti decides whether a failure is a refusal. A closed connection is an answer too,
// even if Send goes on waiting until its timeout.
func (r *runner[C]) reportFailed(sends ...*send) {
	for _, each := range sends {
		r.report(report{"type": "send-failed", "text": each.ID})
	}
}

// reportOutcome needs the mutex. The message is the oldest of the session's sends.
func (r *runner[C]) reportOutcome(s *session, message *send, err error) {
	isRejected := errors.Is(err, ErrRejected)
	if err == nil || isRejected {
		r.delay = minDelay
	}
	if err == nil {
		r.report(report{"type": "acknowledged", "text": message.Text})
		return
	}
	if isRejected && !message.wasTried {
		r.report(report{"type": "rejected", "text": message.Text, "reason": err.Error()})
		return
	}
	limit, isLimited := asRateLimited(err)
	if isLimited {
		r.pauseOutbox("send", limit)
	}
	// The service has not taken the message, so the repeat needs no exemption, unless a later send may overtake it.
	if isLimited && !message.isOversized && len(s.sends) == 1 {
		s.retries = append(s.retries, message.outgoing)
		return
	}
	if errors.Is(err, errGivenUp) {
		r.report(report{"type": "send-abandoned", "text": message.ID})
	} else {
		r.reportFailed(message)
	}
	mayRetry := isLimited || (r.Retry && !isRejected)
	if mayRetry {
		r.report(report{"type": "retry", "text": message.ID})
	}
	// tutti requests an oversized message again, unless the service has refused it.
	isRetried := mayRetry && !message.isOversized
	message.wasTried = true
	if isRetried {
		s.retries = append(s.retries, message.outgoing)
	}
	// A retry may arrive after a later send. "unknown" exempts it from sender order, and "acknowledged" may still follow.
	// In a queue, "unknown" also explains a repeated job.
	if !isRetried || len(s.sends) > 1 || r.assignment.IsQueue {
		r.report(report{"type": "unknown", "text": message.Text, "reason": err.Error()})
	}
}

func (r *runner[C]) receive(ctx context.Context, s *session, connection C, room string) {
	subscribed := func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if s.state == open && !s.subscribedRooms[room] && s.establish(room) {
			s.subscribedRooms[room] = true
			r.report(report{"type": "subscribed", "room": room})
		}
	}
	submit := func(message delivery) error {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if s.state == abandoned || !s.establish(room) {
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
	hasHandlerFailed := false
	deliver := func(text, cursor string) error {
		if r.failsHandler(s, room, text) {
			r.change(func() { hasHandlerFailed = true })
			time.Sleep(workTime)
			return ErrHandler
		}
		return submit(delivery{room, cursor, report{"type": "delivered", "room": room, "text": text}})
	}
	show := func(list List, cursor string) error { return submit(delivery{room, cursor, r.reportOf(list, room)}) }
	r.mutex.Lock()
	after, isWanted := r.cursors[room], s.state == open && !s.removedRooms[room]
	r.mutex.Unlock()
	if !isWanted {
		return
	}
	subscription := Subscription{Room: room, After: after, Subscribed: subscribed, Deliver: deliver, Show: show}
	err := r.Receive(ctx, connection, subscription)
	if limit, isLimited := asRateLimited(err); isLimited {
		r.change(func() { r.afterRateLimit("receive", limit, func() { go r.receive(ctx, s, connection, room) }) })
		return
	}
	if err == nil && !r.NoReconnect {
		err = errors.New("it has returned before the connection was closed")
	}
	r.mutex.Lock()
	isRemoved := s.removedRooms[room]
	r.mutex.Unlock()
	if err != nil && !isRemoved {
		r.fail(s, "receive", err)
		r.change(func() {
			if r.Connect != nil { // Otherwise the sends have connections of their own.
				r.reportFailed(s.sends...)
			}
			r.unsubscribe(s, room)
			// No connection can repair a Receive that tutti's own error has ended, so NoReconnect does not apply.
			if hasHandlerFailed {
				r.end(s)
			}
		})
	}
}

// failsHandler returns whether this call of Deliver must fail, and reports that.
func (r *runner[C]) failsHandler(s *session, room, text string) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.hasCallback {
		r.hasCallback = true
		r.report(report{"type": "listens", "kind": "fail-handler"})
	}
	if !r.isFailing || s.state == abandoned {
		return false
	}
	r.isFailing = false
	r.report(report{"type": "handler-failed", "room": room, "text": text})
	return true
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

func (r *runner[C]) reportOf(list List, room string) report {
	texts := []string{}
	pending := []int{}
	for index, entry := range list.Entries {
		texts = append(texts, entry.Text)
		if entry.Pending {
			pending = append(pending, index)
		}
	}
	shows := report{"type": "shows", "room": room, "texts": texts, "pending": pending, "fromStart": list.FromStart}
	if list.State != nil {
		shows["state"] = r.process.copyOfJSON(list.State, "shows a `State`")
	}
	return shows
}

func (r *runner[C]) fail(s *session, step string, reason error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if limit, isLimited := asRateLimited(reason); isLimited {
		s.retryAfter = limit.RetryAfter
	}
	if s.state == open {
		r.reportFailure(step, reason)
	}
	if !r.NoReconnect {
		r.end(s)
	}
}

func (r *runner[C]) reportFailure(step string, reason error) {
	r.logFailure(step, reason)
	r.report(report{"type": "failed", "step": step, "reason": fmt.Sprint(reason)})
}

// endOnRequest needs the mutex.
func (r *runner[C]) endOnRequest() {
	r.delay = minDelay
	r.session.isUrgent = true
	r.end(r.session)
}

// end needs the mutex.
func (r *runner[C]) end(s *session) {
	if s.state != open {
		return
	}
	s.state = ending
	for room := range s.subscribedRooms {
		r.unsubscribe(s, room)
	}
	r.changed.Broadcast()
}

// unsubscribe needs the mutex.
func (r *runner[C]) unsubscribe(s *session, rooms ...string) {
	for _, room := range rooms {
		if s.subscribedRooms[room] && !r.assignment.Durable {
			delete(s.subscribedRooms, room)
			r.report(report{"type": "unsubscribed", "room": room})
		}
	}
}

// change runs update with the mutex, and wakes all that wait for a change.
func (r *runner[C]) change(update func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	update()
	r.changed.Broadcast()
}

// inTime is withTimeout, unless the connection has its own time limits.
func (r *runner[C]) inTime(ctx context.Context, work func() error, undo func()) error {
	if r.NoReconnect {
		return work()
	}
	return r.withTimeout(ctx, work, undo)
}

// withTimeout gives up on the work after the time limit, or when ctx is canceled. If the work succeeds later, undo is
// called, unless it is nil.
func (r *runner[C]) withTimeout(ctx context.Context, work func() error, undo func()) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	var reason error
	select {
	case err := <-done:
		return err
	case <-time.After(r.Timeout):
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

// without returns a copy, because the Login of a session shares the slice.
func without(rooms []string, room string) []string {
	return slices.DeleteFunc(slices.Clone(rooms), func(other string) bool { return other == room })
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
