"""Runs a client under tutti, like `defineClient` of `tutti/user`. A client under `exec:` can import this module.

    def connect(login): ...                     # logs in, and returns the connection
    def send(connection, message): ...          # returning confirms; `Refused` refuses; any other error is unknown
    def receive(connection, subscription): ...  # yields text, or (text, cursor)

    tutti.run_client(connect=connect, send=send, receive=receive)

Each call runs in a thread of its own, so `send` and `receive` use the connection at the same time.
"""
import collections
import contextlib
import json
import os
import socket
import threading
import time

__all__ = ["Abandoned", "Refused", "run_client"]

_DEVICE = "/dev/tutti"
_RECONNECT_DELAY = 0.2
_SIGNATURES = "connect(login), send(connection, message), receive(connection, subscription) and command(connection, command)"
_ASYNC_FLAGS = 0x80 | 0x200  # CO_COROUTINE and CO_ASYNC_GENERATOR. Importing `inspect` would slow down each start.

Login = collections.namedtuple("Login", "name rooms lost")
Login.__doc__ = "`lost(reason)` reports that the connection has failed. After a join or a leave, the client connects again."

Message = collections.namedtuple("Message", "room id text")
Message.__doc__ = "`id` is the first word of `text`. It is unique, and the same in each retry."

Command = collections.namedtuple("Command", "name arguments")

Subscription = collections.namedtuple("Subscription", "room after subscribed deliver closed")
Subscription.__doc__ = """`after` is the cursor of the latest delivery. If it is None, begin with the room's oldest message.

`subscribed()` reports that the service has confirmed the subscription. `deliver(text, cursor=None, position=None)` is
`yield` for callbacks; call it before you acknowledge. The `threading.Event` `closed` asks `receive` to end.
"""


class Refused(Exception):
    """Raised by `send` if the service has refused the message permanently. Nobody may ever see the message."""


class Abandoned(Exception):
    """Raised by `deliver` if the connection is abandoned. The message is not reported, so do not acknowledge it."""


def run_client(*, connect=None, send=None, receive=None, command=None, close=None, retry=False, timeout=5.0):
    """Sends one message at a time, and reports outcomes and deliveries. Never returns, except outside tutti.

    `receive` runs once per room and connection. If it ends, or after an error or a timeout, the client closes the
    connection and connects again. `close` defaults to `connection.close()`. With `retry`, a message is sent again until
    it is confirmed or refused. `command(connection, command)` performs an operator's command, between two sends.
    `timeout` limits each `connect`, `send`, `command` and `close`, in seconds.
    """
    if not os.path.exists(_DEVICE):
        return
    client = _Client(connect, send, receive, command, close, retry, timeout)
    for name, function in dict(connect=connect, send=send, receive=receive, command=command, close=close).items():
        if getattr(getattr(function, "__code__", None), "co_flags", 0) & _ASYNC_FLAGS:
            return client.misused(f"has an async `{name}`; write a plain function that blocks")
    if "TUTTI_CLIENT" not in os.environ:
        return client.misused("calls run_client as a server; add `role: client`")
    if send is None and receive is None:
        return client.misused("calls run_client without `send` and `receive`; pass at least one")
    client.run(**json.loads(os.environ["TUTTI_CLIENT"]))


def _start(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def _place_of(error):
    """The file and line at which an error has left the client's code. None if it arose in this file."""
    entry = getattr(error, "__traceback__", None)
    while entry and entry.tb_frame.f_globals is globals():
        entry = entry.tb_next
    return entry and f"{os.path.basename(entry.tb_frame.f_code.co_filename)}:{entry.tb_lineno}"


class _Call:
    """Runs a function in a thread, so that the caller can give up waiting."""

    def __init__(self, function, *arguments):
        self._done = threading.Event()
        self._value = self._error = None
        _start(self._run, function, arguments)

    def _run(self, function, arguments):
        try:
            self._value = function(*arguments)
        except Exception as error:
            self._error = error
        self._done.set()

    def result(self, timeout):
        if not self._done.wait(timeout):
            raise TimeoutError(f"no answer within {timeout} s (timeout)")
        if self._error is not None:
            raise self._error
        return self._value


class _Session:
    """One connection. An "ending" session starts no send, but reports deliveries until it is "abandoned", because the
    service may count them as done. Invariant: a session is abandoned before the next one reads the cursors."""

    def __init__(self):
        self.state = "open"
        self.subscribed_rooms = []
        self.closed = threading.Event()


class _Client:
    def __init__(self, connect, send, receive, command, close, retry, timeout):
        self._connect, self._send, self._receive, self._close = connect, send, receive, close
        self._command, self._retry, self._timeout = command, retry, timeout
        self._device = os.open(_DEVICE, os.O_WRONLY)
        self._is_listening = False
        self._was_tried = False  # An earlier attempt of the outbox's first message may have reached the service.
        self._changed = threading.Condition()  # Guards the fields below, and the sessions.
        self._rooms = []
        self._cursors = {}
        self._outbox = collections.deque()
        self._commands = collections.deque()
        self._is_online = True
        self._session = None

    def run(self, name, rooms, durable):
        self._rooms, self._is_durable = rooms, durable
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._is_online)
                session = self._session = _Session()
                login = Login(name, list(self._rooms), self._failure_handler(session))
            self._serve(session, login)
            time.sleep(_RECONNECT_DELAY)
            with self._changed:
                session.state = "abandoned"

    def misused(self, description):
        self._report(type="misused", description=description)

    def _report(self, **fields):
        os.write(self._device, json.dumps(fields).encode() + b"\n")

    def _failure_handler(self, session):
        return lambda reason="it is closed": self._fail(session, "the connection", reason)

    def _serve(self, session, login):
        """Connects, sends until the session ends, and closes. A send in progress may finish."""
        connecting = _Call(self._connect or (lambda _login: None), login)
        try:
            connection = connecting.result(self._timeout)
        except Exception as error:
            self._fail(session, "connect", error)
            session.closed.set()
            _start(self._close_late, connecting)
            return
        if connection is not None and self._close is None and not hasattr(connection, "close"):
            self.misused("has a connection without a method `close`; pass `close` to run_client")
        if self._receive is not None and session.state == "open":
            for room in login.rooms:
                _start(self._follow, session, connection, room, self._cursors.get(room))
        self._listen()
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._commands or self._outbox or session.state != "open")
                if session.state != "open":
                    break
            if self._commands:
                self._perform(session, connection, self._commands.popleft())
            else:
                self._send_first(session, connection)
        session.closed.set()  # `close` may wait for `receive`.
        try:
            _Call(self._close_connection, connection).result(self._timeout)
        except Exception as error:
            print(f"close failed: {error!r}", flush=True)

    def _listen(self):
        """The first listener shows tutti that the client has logged in."""
        if self._is_listening:
            return
        self._is_listening = True
        kinds = ["join", "leave"] + (["broadcast"] if self._send else []) + (["command"] if self._command else [])
        # A client without a connection cannot log out, so its machine loses the network instead.
        kinds += ["disconnect", "connect"] if self._connect else []
        reports = [dict(type="listens", kind=kind) for kind in kinds]
        reports += [dict(type="receives")] if self._receive else []
        os.write(self._device, "".join(json.dumps(report) + "\n" for report in reports).encode())
        _start(self._read_requests)

    def _read_requests(self):
        for line in open(_DEVICE, "rb"):
            with self._changed:
                self._handle(**json.loads(line))
                self._changed.notify()

    def _handle(self, kind, room=None, text=None, name=None, arguments=None):
        if kind == "broadcast":
            self._outbox.append(Message(room, text.split(" ", 1)[0], text))
        elif kind == "command":
            self._commands.append(Command(name, arguments))
        elif kind == "connect":
            self._is_online = True
        elif kind == "disconnect":
            self._is_online = False
            self._end(self._session)
        else:
            self._rooms = [other for other in self._rooms if other != room] + ([room] if kind == "join" else [])
            self._end(self._session)

    def _send_first(self, session, connection):
        """An answer after the time limit is ignored."""
        message = self._outbox[0]
        try:
            _Call(self._send, connection, message).result(self._timeout)
            self._report(type="accepted", text=message.text)
        except Refused as refusal:
            self._report(type="unknown" if self._was_tried else "refused", text=message.text, reason=str(refusal))
        except Exception as error:
            self._fail(session, "send", error)
            if self._retry:
                self._was_tried = True
                return
            self._report(type="unknown", text=message.text)
        self._was_tried = False
        self._outbox.popleft()

    def _perform(self, session, connection, command):
        try:
            _Call(self._command, connection, command).result(self._timeout)
        except Exception as error:
            self._fail(session, f"command {command.name}", error)

    def _follow(self, session, connection, room, after):
        def subscribed():
            with self._changed:
                if session.state == "open" and room not in session.subscribed_rooms:
                    session.subscribed_rooms.append(room)
                    self._report(type="subscribed", room=room)

        def deliver(text, cursor=None, position=None):
            with self._changed:
                if session.state == "abandoned":
                    raise Abandoned()
                if not isinstance(text, str):
                    self.misused(f"receives {type(text).__name__} as the `text` of a message; decode it to str")
                if cursor is not None:
                    self._cursors[room] = cursor
                self._report(type="delivered", room=room, text=text, position=position)

        try:
            subscription = Subscription(room, after, subscribed, deliver, session.closed)
            for message in self._receive(connection, subscription) or ():
                deliver(*(message if isinstance(message, (tuple, list)) else [message]))
            self._fail(session, "receive", "it has returned before the connection was closed")
        except Exception as error:
            self._fail(session, "receive", error)

    def _close_late(self, connecting):
        with contextlib.suppress(Exception):
            self._close_connection(connecting.result(None))

    def _close_connection(self, connection):
        if self._close is not None:
            self._close(connection)
        elif connection is not None:
            # close(2) neither wakes a thread that reads the socket, nor sends a FIN while that thread waits.
            if isinstance(connection, socket.socket):
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)
            connection.close()

    def _fail(self, session, step, reason):
        place = _place_of(reason)
        description = f"{reason!r} at {place}" if place else repr(reason)
        if isinstance(reason, (NameError, ImportError)):
            self.misused(f"has a bug in `{step}`: {description}")
        elif isinstance(reason, TypeError) and not place:
            self.misused(f"has a wrong `{step}`: {reason}; write {_SIGNATURES}")
        with self._changed:
            if session.state == "open":
                print(f"{step} failed: {description}", flush=True)  # The report of a stuck run quotes these lines.
                self._report(type="failed", step=step, reason=description)
            self._end(session)

    def _end(self, session):
        if session.state != "open":
            return
        session.state = "ending"
        if not self._is_durable:
            for room in session.subscribed_rooms:
                self._report(type="unsubscribed", room=room)
        self._changed.notify()
