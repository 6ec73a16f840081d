"""Runs a client under tutti, like `defineClient` of `tutti/user`. A client under `exec:` can import this module.

    def connect(login): ...                     # logs in, and returns the connection
    def send(connection, message): ...          # returning acknowledges; `Rejected` rejects; any other error is unknown
    def receive(connection, subscription): ...  # yields text, or (text, cursor); a `Shown` may replace the text

    tutti.run_client(connect=connect, send=send, receive=receive)

Each call runs in a thread of its own, so `send` and `receive` use the connection at the same time.
"""
import collections
import contextlib
import json
import math
import os
import socket
import threading
import time

__all__ = ["Abandoned", "HandlerError", "Pending", "RateLimited", "Rejected", "Shown", "run_client"]

_DEVICE = "/dev/tutti"
# The delay before a reconnect or after a rate limit doubles until the service works, or a connection lasts for the
# longest delay. Jitter makes each wait up to twice as long, so that many users do not return in lockstep.
_MIN_DELAY = 0.2
_DEFAULT_MAX_DELAY = 3.2
_MAX_RETRY_AFTER = 86400  # A longer wait could overflow a timer.
_DEFAULT_TIMEOUT = 5.0
_WORK_TIME = 0.1  # A failing handler works for this time first, so that further messages queue up in the library.
_SIGNATURES = (
    "connect(login), send(connection, message), edit(connection, message), delete(connection, deletion), "
    "kick(connection, removal), receive(connection, subscription) and command(connection, command)"
)
_ASYNC_FLAGS = 0x80 | 0x200  # CO_COROUTINE and CO_ASYNC_GENERATOR. Importing `inspect` would slow down each start.

Population = collections.namedtuple("Population", "names rooms")
Population.__doc__ = "`names` has all users that may log in during the run, including the fresh clients of the final reads."

Login = collections.namedtuple("Login", "name rooms lost device setup")
Login.__doc__ = """`lost(reason)` reports that the connection has failed. After a join or a leave, the client connects again.

`device` is unique for each client. It differs from `name` only for the further `devices` of a user. `setup` is the
result of `setup`, which another client program may have defined.
"""

Message = collections.namedtuple("Message", "room id text")
Message.__doc__ = "`id` is the first word of `text`. It is unique, and the same in each retry."

Deletion = collections.namedtuple("Deletion", "room id")

Removal = collections.namedtuple("Removal", "room name")

Command = collections.namedtuple("Command", "name arguments")

Shown = collections.namedtuple("Shown", "entries from_start state", defaults=[False, None])
Shown.__doc__ = """The whole list that the user sees now, oldest first. Yield or deliver it after each change, instead of texts.

Each entry is a text or a `Pending`. With `from_start`, no older page is left to load. `state` is any JSON, such as
reactions. A device must end with the same state as a new device of its user.
"""

Pending = collections.namedtuple("Pending", "text")
Pending.__doc__ = "An entry of a list that is not settled yet, like a local echo."

Subscription = collections.namedtuple("Subscription", "room after subscribed deliver closed")
Subscription.__doc__ = """`after` is the cursor of the latest delivery. If it is None, begin with the room's oldest message.

`subscribed()` reports that the service has acknowledged the subscription. `deliver(text, cursor=None, position=None)` is
`yield` for callbacks; call it before you acknowledge. It blocks during the fault `slow-handler`, and raises
`HandlerError` for the fault `handler-error`. The `threading.Event` `closed` asks `receive` to end.
"""

_Definition = collections.namedtuple(
    "_Definition",
    "setup connect send edit delete kick receive command close reconnect retry pipeline timeout max_reconnect_delay",
)
_Change = collections.namedtuple("_Change", "kind number target")
_TARGETS = dict(edit=Message, delete=Deletion, kick=Removal)


class Rejected(Exception):
    """Raised if the service has rejected a message or a change permanently. Nobody may ever see it."""


class RateLimited(Exception):
    """Raised if the service has not performed a request because of a rate limit, as with the status 429.

    Pass the response's headers, or `{"Retry-After": seconds}`, or nothing. The client waits for `Retry-After` and its own
    backoff, and calls your function again, with a new time limit. It never repeats `setup`, `command`, or a message of a
    size that the scenario does not state.
    """

    def __init__(self, headers=None):
        values = {name.lower(): str(value).strip() for name, value in (headers or {}).items()}
        value = values.get("retry-after", "")
        if value.replace(".", "", 1).isdecimal():
            wait = float(value)
        else:  # A date counts from the response's own `Date`, because the clocks of two machines may differ.
            wait = _time_of(value) - (_time_of(values.get("date", "")) or time.time())
        self.retry_after = min(max(wait, 0), _MAX_RETRY_AFTER)
        super().__init__("rate limited" + (f" for {math.ceil(self.retry_after)} s" if self.retry_after else ""))


class Abandoned(Exception):
    """Raised by `deliver` if the connection is abandoned. The message is not reported, so do not acknowledge it."""


class HandlerError(Exception):
    """Raised by `deliver` for one message, as a bug in an application's handler would. Let it reach the library that has
    called your callback."""


def run_client(
    *,
    setup=None,
    connect=None,
    send=None,
    edit=None,
    delete=None,
    kick=None,
    receive=None,
    command=None,
    close=None,
    reconnect=True,
    retry=False,
    pipeline=False,
    timeout=None,
    max_reconnect_delay=_DEFAULT_MAX_DELAY,
):
    """Sends messages in order, and reports outcomes and deliveries. Never returns, except outside tutti.

    `receive` runs once per room and connection. If it ends, or after an error or a timeout, the client closes the
    connection and connects again with a backoff. `close` defaults to `connection.close()`. With `retry`, a message is
    sent again until it is acknowledged or rejected, unless the service refuses a size that the scenario does not state.
    `command(connection, command)` performs an operator's command, between
    two sends. `timeout` limits each `connect`, `send`, change, `command` and `close`, by default to 5 seconds.

    `max_reconnect_delay` is the longest delay between two attempts to connect, and the longest backoff after
    `RateLimited`, in seconds. Raise it if the service limits the rate of connections.

    `setup(population)` creates accounts and rooms, and returns JSON. It runs once per run, before any login.

    `edit(connection, message)` and `delete(connection, deletion)` change one of the user's own messages, and need a
    `receive` that reports lists. `kick(connection, removal)` removes another member. A change is acknowledged and rejected
    like a message, but never pipelined, and repeated only after `RateLimited`.

    Pass `reconnect=False` if the connection, such as an SDK, reconnects, retries and times out by itself. Once
    `connect` has succeeded, only a join or a leave calls it again, and only `close` has a time limit. `lost` then only
    ends the subscriptions, until the next `subscribed`.

    With `pipeline`, `send` only writes the message, and returns a function that waits for the acknowledgement. The next
    `send` begins at once. These functions are called in order, one at a time, each with its own `timeout`.

    With `users` in the scenario, one process runs many such clients, so keep the state of each in its connection.
    """
    if not os.path.exists(_DEVICE):
        return
    functions = (setup, connect, send, edit, delete, kick, receive, command, close)
    definition = _Definition(*functions, reconnect, retry, pipeline, timeout, max_reconnect_delay)
    process = _Process(definition)
    for name, function in definition._asdict().items():
        if getattr(getattr(function, "__code__", None), "co_flags", 0) & _ASYNC_FLAGS:
            return process.misused(f"has an async `{name}`; write a plain function that blocks")
    if "TUTTI_CLIENT" not in os.environ:
        return process.misused("calls run_client as a server; add `role: client`")
    if send is None and receive is None:
        return process.misused("calls run_client without `send` and `receive`; pass at least one")
    if not reconnect and (retry or timeout is not None):
        key = "retry" if retry else "timeout"
        return process.misused(f"has `reconnect=False` and `{key}`; leave retries and time limits to the connection")
    if not (isinstance(max_reconnect_delay, (int, float)) and max_reconnect_delay >= 2 * _MIN_DELAY):
        return process.misused(f"has {max_reconnect_delay!r} as `max_reconnect_delay`; pass at least {2 * _MIN_DELAY} seconds")
    process.run(json.loads(os.environ["TUTTI_CLIENT"]))


def _start(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def _time_of(date):
    """The Unix time of an HTTP date (RFC 9110, section 5.6.7), or 0 if it is invalid."""
    from email.utils import mktime_tz, parsedate_tz  # At the top, this import would slow down each start.

    try:
        return mktime_tz(parsedate_tz(date))
    except (TypeError, ValueError, OverflowError):
        return 0


def _place_of(error):
    """The file and line at which an error has left the client's code. None if it arose in this file."""
    entry = getattr(error, "__traceback__", None)
    while entry and entry.tb_frame.f_globals is globals():
        entry = entry.tb_next
    return entry and f"{os.path.basename(entry.tb_frame.f_code.co_filename)}:{entry.tb_lineno}"


def _describe(reason):
    """An error with its place and its cause."""
    place, cause = _place_of(reason), getattr(reason, "__cause__", None)
    return repr(reason) + (f" at {place}" if place else "") + (f": {cause!r}" if cause else "")


class _GivenUp(TimeoutError):
    """The client no longer waits for a call, which still runs."""


class _Call:
    """Runs a function in a thread, so that the caller can give up waiting."""

    def __init__(self, session, function, *arguments):
        self._session = session
        self._is_done = False
        self._value = self._error = None
        _start(self._run, function, arguments)

    def _run(self, function, arguments):
        try:
            self._value = function(*arguments)
        except Exception as error:
            self._error = error
        with self._session.calls_changed:
            self._is_done = True
            self._session.calls_changed.notify_all()

    def result(self, timeout, outlives_session=False):
        """Gives up after the time limit, or when the session breaks. An answer that has already come still counts."""

        def is_broken():
            return self._session.is_broken and not outlives_session

        with self._session.calls_changed:
            self._session.calls_changed.wait_for(lambda: self._is_done or is_broken(), timeout)
        if not self._is_done:
            raise _GivenUp("the client is disconnected" if is_broken() else f"no answer within {timeout} s (timeout)")
        if self._error is not None:
            raise self._error
        return self._value


_Send = collections.namedtuple("_Send", "message call")  # A call of `send` whose outcome is not reported yet.


class _Session:
    """One connection. An "ending" session starts no send, but reports deliveries until it is "abandoned", because the
    service may count them as done. Invariant: a session is abandoned before the next one reads the cursors."""

    def __init__(self):
        self.state = "open"
        self.is_urgent = False  # The user has asked for a new connection, so the next session has no backoff.
        self.retry_after = 0  # If a rate limit has ended the session: the wait that the service asks for.
        self.subscribed_rooms = []
        self.established_rooms = set()  # The rooms in which it has subscribed or received.
        self.removed_rooms = set()  # The rooms from which another user removes this one.
        self.closed = threading.Event()
        self.sends = collections.deque()  # Each is a `_Send`, oldest first.
        self.may_overlap = False  # The newest send is written, and is part of a pipeline.
        self.retries = []  # The messages to repeat, oldest first. They return to the outbox when no send is in progress.
        self.is_broken = False
        self.calls_changed = threading.Condition()  # A call has ended, or the session has broken.

    def establish(self, room):
        """Notes that the session works in the room, and returns whether to report that. A session that was still
        subscribing at a removal may have joined again by itself, so its messages would prove no leak."""
        if room not in self.removed_rooms:
            self.established_rooms.add(room)
        return room in self.established_rooms

    def set_broken(self):
        """No answer comes over a broken connection."""
        with self.calls_changed:
            self.is_broken = True
            self.calls_changed.notify_all()
        self.closed.set()


class _Process:
    """Runs the process's own user, and each further one that tutti logs in. With several users, each request and report
    names its device."""

    def __init__(self, definition):
        self._definition = definition
        self._output = os.open(_DEVICE, os.O_WRONLY)
        self._requests = map(json.loads, open(_DEVICE, "rb"))
        self.setup = None
        self._clients = {}
        self._is_reading = False

    def run(self, own):
        if self._definition.setup is not None or own.get("awaitsStart"):
            self._await_setup()
        client = self._add(own)
        if own["shared"]:
            self.report(dict(type="listens", kind="login"))
            self.read_requests()
        client.run()

    def misused(self, description):
        self.report(dict(type="misused", description=description))

    def report(self, *reports):
        """Makes one write, so that tutti gets the reports together."""
        os.write(self._output, "".join(json.dumps(report) + "\n" for report in reports).encode())

    def read_requests(self):
        if not self._is_reading:
            self._is_reading = True
            _start(self._dispatch)

    def copy_of_json(self, value, subject):
        try:
            return json.loads(json.dumps(value, allow_nan=False))
        except (TypeError, ValueError) as error:
            self.misused(f"{subject} that is no JSON ({error}); use dicts, lists, strings and numbers")

    def _await_setup(self):
        """tutti chooses the process that runs the setup, and gives the result to all."""
        kinds = ["start"] if self._definition.setup is None else ["setup", "start"]
        self.report(*(dict(type="listens", kind=kind) for kind in kinds))
        for request in self._requests:
            if request["kind"] == "start":
                self.setup = request.get("setup")
                return
            try:
                result = self._definition.setup(Population(request["names"], request["rooms"]))
                self.report(dict(type="prepared", result=self.copy_of_json(result, "has a `setup` with a result")))
            except Exception as error:
                self.report(dict(type="prepared", error=_describe(error)))

    def _add(self, assignment):
        client = _Client(self, assignment, self._definition)
        self._clients[client.tag.get("device")] = client
        return client

    def _dispatch(self):
        for request in self._requests:
            if request["kind"] == "login":
                _start(self._add(request).run)
            else:
                self._clients[request.pop("device", None)].handle(request)


class _Client:
    def __init__(self, process, assignment, definition):
        self._process, self._assignment, self._definition = process, assignment, definition
        self.tag = dict(device=assignment["device"]) if assignment["shared"] else {}
        self._close_timeout = definition.timeout or _DEFAULT_TIMEOUT
        self._timeout = self._close_timeout if definition.reconnect else None
        self._is_listening = False
        self._changed = threading.Condition()  # Guards the fields below, and the sessions.
        self._rooms = assignment["rooms"]
        self._cursors = {}
        self._outbox = collections.deque()
        self._commands = collections.deque()
        self._tried = set()  # An earlier attempt of these messages may have reached the service.
        self._oversized = set()  # The service may refuse these messages for good, because of their size.
        self._held = None  # A list during the fault `slow-handler`, with the arguments of `_report_delivery`.
        self._has_callback = False  # `deliver` has been called with a text.
        self._is_failing = False  # The fault `handler-error` waits for the next such call.
        self._delay = _MIN_DELAY
        self._pause_count = 0  # The waits for a rate limit that hold back the outbox. They outlast a session.
        self._is_online = True
        self._session = None

    def run(self):
        name, device = self._assignment["name"], self._assignment["device"]
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._is_online)
                session = self._session = _Session()
                login = Login(name, list(self._rooms), self._failure_handler(session), device, self._process.setup)
            self._serve(session, login)
            self._abandon(session)
            self._back_off(session)

    def _abandon(self, session):
        """Waits for the held messages, and for those that the client's code has buffered behind them."""
        while session.state != "abandoned":
            with self._changed:
                self._changed.wait_for(lambda: not self._held)
            time.sleep(_MIN_DELAY)
            with self._changed:
                if not self._held:
                    session.state = "abandoned"

    def _back_off(self, session):
        """Waits for the part of the delay that `_abandon` has left."""
        with self._changed:
            self._changed.wait_for(lambda: session.is_urgent, session.retry_after + self._jittered_delay() - _MIN_DELAY)
            self._double_delay()

    def _jittered_delay(self):
        jitter = int.from_bytes(os.urandom(2), "big") / 0x10000  # Importing `random` would slow down each start.
        return self._delay * (1 + jitter)

    def _double_delay(self):
        self._delay = min(2 * self._delay, self._definition.max_reconnect_delay / 2)

    def _wait_after(self, step, limit):
        """Returns the wait before the repeat of a step. The repeats have no limit here: a service that never lets a step
        through makes no progress, so the run is stuck after `heal.within`."""
        with self._changed:
            self._log_failure(step, _describe(limit))
            wait = limit.retry_after + self._jittered_delay()
            self._double_delay()
            return wait

    def _pause_outbox(self, step, limit):
        def resume(wait):
            time.sleep(wait)
            with self._changed:
                self._pause_count -= 1
                self._changed.notify_all()

        with self._changed:
            self._pause_count += 1
            _start(resume, self._wait_after(step, limit))

    def _log_failure(self, step, description):
        self._print(f"{step} failed: {description}")
        self._report(type="failed", step=step, reason=description)

    def _report(self, **fields):
        self._process.report({**fields, **self.tag})

    def _print(self, text):
        """The report of a stuck run quotes these lines."""
        prefix = f"{self.tag['device']}: " if self.tag else ""
        print(f"{prefix}{text}\n", end="", flush=True)

    def _failure_handler(self, session):
        return lambda reason="it is closed": self._fail(session, "the connection", reason, session.subscribed_rooms)

    def _serve(self, session, login):
        """Connects, sends until the session ends, and closes. The sends in progress may finish, unless it is broken."""
        connecting = _Call(session, self._definition.connect or (lambda _login: None), login)
        try:
            connection = connecting.result(self._timeout)
        except Exception as error:
            self._fail(session, "connect", error)
            with self._changed:
                self._end(session)
            session.closed.set()
            _start(self._close_late, connecting)
            return
        if connection is not None and self._definition.close is None and not hasattr(connection, "close"):
            self._process.misused("has a connection without a method `close`; pass `close` to run_client")
        self._listen()
        if self._definition.receive is not None and session.state == "open":
            for room in login.rooms:
                if room not in session.removed_rooms:
                    _start(self._follow, session, connection, room, self._cursors.get(room))
        if self._definition.send is not None:
            _start(self._await_answers, session)
        connected = time.monotonic()
        while self._start_next(session, connection):
            pass
        with self._changed:
            if time.monotonic() - connected >= self._definition.max_reconnect_delay:
                self._delay = _MIN_DELAY
            self._changed.wait_for(lambda: not session.sends)
            self._outbox.extendleft(reversed(session.retries))
        session.closed.set()  # `close` may wait for `receive`.
        try:
            _Call(session, self._close_connection, connection).result(self._close_timeout, outlives_session=True)
        except Exception as error:
            self._print(f"close failed: {error!r}")

    def _listen(self):
        """The first listener shows tutti that the client has logged in."""
        if self._is_listening:
            return
        self._is_listening = True
        kinds = ["join", "leave", "removed"] + (["broadcast"] if self._definition.send else [])
        kinds += [kind for kind in (*_TARGETS, "command") if getattr(self._definition, kind)]
        kinds += ["hold", "forget"] if self._definition.receive else []
        # A client without a connection keeps trying while its machine is offline. A shared machine stays online.
        # tutti takes the whole machine offline for a client that does not listen.
        if self._definition.reconnect and (self._definition.connect or self.tag):
            kinds += ["disconnect", "connect"]
        reports = [dict(type="listens", kind=kind) for kind in kinds]
        reports += [dict(type="receives")] if self._definition.receive else []
        self._process.report(*({**report, **self.tag} for report in reports))
        self._process.read_requests()

    def handle(self, request):
        with self._changed:
            self._handle(**request)
            self._changed.notify_all()

    def _handle(
        self, kind, room=None, text=None, name=None, arguments=None, isOn=None, change=None, id=None, **flags
    ):
        if kind == "broadcast":
            message = Message(room, text.split(" ", 1)[0], text)
            self._outbox.append(message)
            if flags.get("isRetry"):
                self._tried.add(message.id)
            if flags.get("isOversized"):
                self._oversized.add(message.id)
        elif kind in _TARGETS:
            fields = dict(room=room, id=id, text=text, name=name)
            target = _TARGETS[kind]._make(fields[field] for field in _TARGETS[kind]._fields)
            self._outbox.append(_Change(kind, change, target))
        elif kind == "removed":
            self._rooms = [other for other in self._rooms if other != room]
            self._session.removed_rooms.add(room)
        elif kind == "command":
            self._commands.append(Command(name, arguments))
        elif kind == "hold":
            for delivery in self._held or ():
                self._report_delivery(*delivery)
            self._held = [] if isOn else None
        elif kind == "fail-handler":
            self._is_failing = isOn
        elif kind == "forget":
            self._cursors.clear()
            self._end_on_request()
        elif kind == "connect":
            self._is_online = True
        elif kind == "disconnect":
            self._is_online = False
            self._end_on_request()
            self._session.set_broken()
        else:
            self._rooms = [other for other in self._rooms if other != room] + ([room] if kind == "join" else [])
            self._end_on_request()

    def _start_next(self, session, connection):
        """Waits for work, and performs a command or a change, or starts a send. Returns False when the session ends."""

        def has_work():
            if self._pause_count > 0:
                return False
            if session.sends:
                is_message_next = self._outbox and isinstance(self._outbox[0], Message) and not self._commands
                return session.may_overlap and is_message_next and not session.retries
            return self._commands or self._outbox or session.retries

        with self._changed:
            self._changed.wait_for(lambda: session.state != "open" or has_work())
            if session.state != "open":
                return False
            self._outbox.extendleft(reversed(session.retries))
            session.retries.clear()
            work = (self._commands or self._outbox).popleft()
            if isinstance(work, Message):
                session.may_overlap = False
                self._report(type="sending", text=work.id)
                session.sends.append(_Send(work, _Call(session, self._write, session, connection, work)))
                self._changed.notify_all()
                return True
        (self._perform if isinstance(work, Command) else self._change)(session, connection, work)
        return True

    def _change(self, session, connection, change):
        outcome, reason = "acknowledged", None
        try:
            _Call(session, getattr(self._definition, change.kind), connection, change.target).result(self._timeout)
        except RateLimited as limit:
            with self._changed:
                self._outbox.appendleft(change)
                return self._pause_outbox(change.kind, limit)
        except Rejected as error:
            outcome, reason = "rejected", str(error)
        except Exception as error:
            outcome, reason = "unknown", _describe(error)
            self._fail(session, change.kind, error)
        with self._changed:
            if outcome != "unknown":
                self._delay = _MIN_DELAY
            self._report(type="changed", change=change.number, outcome=outcome, reason=reason)

    def _write(self, session, connection, message):
        wait = self._definition.send(connection, message)
        if self._definition.pipeline:
            if not callable(wait):
                self._process.misused("has `pipeline`, but its `send` returns no function; return one that awaits the answer")
            with self._changed:
                session.may_overlap = True
                self._changed.notify_all()
        return wait

    def _await_answers(self, session):
        """Awaits the answers in order. Once it has given up one, it gives up all sends of the session."""
        error = None
        while True:
            with self._changed:
                self._changed.wait_for(lambda: session.sends or session.state != "open")
                if not session.sends:
                    return
                send = session.sends[0]
            if not isinstance(error, _GivenUp):
                error = self._error_of(session, send.call)
            with self._changed:
                self._report_outcome(session, send, error)
                session.sends.popleft()
                self._changed.notify_all()

    def _error_of(self, session, call):
        """None if the send is acknowledged."""
        try:
            wait = call.result(self._timeout)
            if self._definition.pipeline:
                _Call(session, wait).result(self._timeout)
        except Exception as error:
            return error

    def _report_outcome(self, session, send, error):
        """`send` is the oldest of the session's sends."""
        message = send.message
        is_rejected = isinstance(error, Rejected)
        is_limited = isinstance(error, RateLimited)
        is_oversized = message.id in self._oversized
        if error is None or is_rejected:
            self._delay = _MIN_DELAY
        elif is_limited:
            self._pause_outbox("send", error)
        else:
            self._fail(session, "send", error)
        if error is None:
            return self._report(type="acknowledged", text=message.text)
        # The service has not taken the message, so the repeat needs no exemption, unless a later send may overtake it.
        if is_limited and not is_oversized and len(session.sends) == 1:
            return session.retries.append(message)
        reason = str(error) if is_rejected else _describe(error)
        if is_rejected and message.id not in self._tried:
            return self._report(type="rejected", text=message.text, reason=reason)
        # tutti decides whether the failure is a refusal. If not, it requests an oversized message again.
        self._report(type="send-abandoned" if isinstance(error, _GivenUp) else "send-failed", text=message.id)
        may_retry = is_limited or (self._definition.retry and not is_rejected)
        if may_retry:
            self._report(type="retry", text=message.id)
        is_retried = may_retry and not is_oversized
        self._tried.add(message.id)
        if is_retried:
            session.retries.append(message)
        # A retry may arrive after a later send. `unknown` exempts it from sender order, and `acknowledged` may follow.
        # In a queue, `unknown` also explains a repeated job.
        if not is_retried or len(session.sends) > 1 or self._assignment.get("isQueue"):
            self._report(type="unknown", text=message.text, reason=reason)

    def _perform(self, session, connection, command):
        try:
            _Call(session, self._definition.command, connection, command).result(self._timeout)
        except Exception as error:
            self._fail(session, f"command {command.name}", error)

    def _follow(self, session, connection, room, after):
        def subscribed():
            with self._changed:
                if session.state == "open" and room not in session.subscribed_rooms and session.establish(room):
                    session.subscribed_rooms.append(room)
                    self._report(type="subscribed", room=room)

        has_handler_failed = False

        def deliver(text, cursor=None, position=None):
            nonlocal has_handler_failed
            if not (isinstance(text, str) and self._fails_handler(session, room, text)):
                return submit(text, cursor, position)
            has_handler_failed = True
            time.sleep(_WORK_TIME)
            raise HandlerError("the handler fails once (tutti's fault handler-error)")

        def submit(text, cursor=None, position=None):
            with self._changed:
                if session.state == "abandoned" or not session.establish(room):
                    raise Abandoned()
                report = self._report_of(text, position)
                held = self._held
                if held is None:
                    return self._report_delivery(room, cursor, report)
                held.append((room, cursor, report))
                self._report(type="held")
                self._changed.wait_for(lambda: self._held is not held)

        def fail(reason):
            if room not in session.removed_rooms:
                self._fail(session, "receive", reason, [room])

        try:
            subscription = Subscription(room, after, subscribed, deliver, session.closed)
            for message in self._definition.receive(connection, subscription) or ():
                has_cursor = isinstance(message, (tuple, list)) and not isinstance(message, Shown)
                submit(*(message if has_cursor else [message]))
            if self._definition.reconnect:
                fail("it has returned before the connection was closed")
        except RateLimited as limit:
            session.closed.wait(self._wait_after("receive", limit))
            with self._changed:
                if session.state == "open" and room not in session.removed_rooms:
                    _start(self._follow, session, connection, room, self._cursors.get(room))
        except Exception as error:
            fail(error)
            # No connection can repair a `receive` that tutti's own error has ended, so `reconnect=False` does not apply.
            if has_handler_failed:
                with self._changed:
                    self._end(session)

    def _fails_handler(self, session, room, text):
        """Returns whether this call of `deliver` must fail, and reports that."""
        with self._changed:
            if not self._has_callback:
                self._has_callback = True
                self._report(type="listens", kind="fail-handler")
            if not self._is_failing or session.state == "abandoned":
                return False
            self._is_failing = False
            self._report(type="handler-failed", room=room, text=text)
            return True

    def _report_of(self, content, position):
        """Copies a list, because the application changes it."""
        entries = list(content.entries) if isinstance(content, Shown) else [content]
        texts = [entry.text if isinstance(entry, Pending) else entry for entry in entries]
        for text in texts:
            if not isinstance(text, str):
                self._process.misused(f"receives {type(text).__name__} as the `text` of a message; decode it to str")
        if not isinstance(content, Shown):
            return dict(type="delivered", text=content, position=position)
        pending = [index for index, entry in enumerate(entries) if isinstance(entry, Pending)]
        report = dict(type="shows", texts=texts, pending=pending, fromStart=bool(content.from_start))
        if content.state is not None:
            report["state"] = self._process.copy_of_json(content.state, "shows a `state`")
        return report

    def _report_delivery(self, room, cursor, report):
        if cursor is not None:
            self._cursors[room] = cursor
        self._delay = _MIN_DELAY
        self._report(room=room, **report)

    def _close_late(self, connecting):
        with contextlib.suppress(Exception):
            self._close_connection(connecting.result(None, outlives_session=True))

    def _close_connection(self, connection):
        if self._definition.close is not None:
            self._definition.close(connection)
        elif connection is not None:
            # close(2) neither wakes a thread that reads the socket, nor sends a FIN while that thread waits.
            if isinstance(connection, socket.socket):
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)
            connection.close()

    def _fail(self, session, step, reason, lost_rooms=()):
        description = _describe(reason)
        if isinstance(reason, (NameError, ImportError)):
            self._process.misused(f"has a bug in `{step}`: {description}")
        elif isinstance(reason, TypeError) and not _place_of(reason):
            self._process.misused(f"has a wrong `{step}`: {reason}; write {_SIGNATURES}")
        with self._changed:
            if isinstance(reason, RateLimited):
                session.retry_after = reason.retry_after
            if session.state == "open":
                self._log_failure(step, description)
            # Without `connect`, the sends have connections of their own.
            if step in ("the connection", "receive") and self._definition.connect is not None:
                for send in session.sends:
                    # A closed connection is an answer too, even if `send` goes on waiting until its timeout.
                    self._report(type="send-failed", text=send.message.id)
            self._unsubscribe(session, lost_rooms)
            if self._definition.reconnect:
                self._end(session)

    def _end_on_request(self):
        self._delay = _MIN_DELAY
        self._session.is_urgent = True
        self._end(self._session)

    def _end(self, session):
        if session.state != "open":
            return
        session.state = "ending"
        self._unsubscribe(session, session.subscribed_rooms)
        self._changed.notify_all()

    def _unsubscribe(self, session, rooms):
        if self._assignment["durable"]:
            return
        for room in [each for each in rooms if each in session.subscribed_rooms]:
            session.subscribed_rooms.remove(room)
            self._report(type="unsubscribed", room=room)
