"""With an argument, an echo server that first says its name. Without one, its client."""
import errno
import select
import socket
import sys
import threading


def serve_udp():
    server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    server.bind(("::", 3000))
    while True:
        server.sendto(socket.gethostname().encode(), server.recvfrom(9)[1])


def serve():
    threading.Thread(target=serve_udp).start()
    listener = socket.create_server(("::", 3000), family=socket.AF_INET6, dualstack_ipv6=True)
    while True:
        with listener.accept()[0] as peer:
            peer.sendall(socket.gethostname().encode())
            while data := peer.recv(65536):
                peer.sendall(data)


def error_of(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        return error.errno


def echo(sent):
    """Takes a short read for the end of the buffer, as nginx does."""
    with socket.create_connection(("echo", 3000)) as peer, select.epoll() as epoll:
        name = peer.recv(5, socket.MSG_WAITALL).decode()
        epoll.register(peer, select.EPOLLIN | select.EPOLLET)
        threading.Thread(target=peer.sendall, args=[sent]).start()
        received = b""
        while len(received) < len(sent) and epoll.poll():
            received += peer.recv(len(sent))
        assert received == sent
        return name


def ask_over_udp(*address):
    with socket.socket(type=socket.SOCK_DGRAM) as peer:
        peer.connect(address)
        while not select.select([peer], [], [], 1)[0]:
            peer.send(b"name?")
        return peer.recv(9)


if sys.argv[1:]:
    serve()
assert {echo(bytes(range(251)) * 2000), echo(b"a")} == {"echo1", "echo2"}
assert socket.gethostbyaddr(socket.gethostbyname("echo2"))[0] == "echo2"
assert sorted(socket.gethostbyname_ex("peer")[2]) == [socket.gethostbyname(name) for name in ("peer1", "peer2")]
assert error_of(socket.getaddrinfo, "nowhere", 80) == socket.EAI_NONAME
assert error_of(socket.create_connection, ("echo1", 1)) == errno.ECONNREFUSED
assert error_of(socket.create_connection, ("2001:db8::1", 1)) == errno.ENETUNREACH
assert {ask_over_udp("echo1", 3000), ask_over_udp("echo2", 3000)} == {b"echo1", b"echo2"}
assert ask_over_udp("echo", 3000).startswith(b"echo")
assert error_of(ask_over_udp, "echo1", 1) == errno.ECONNREFUSED
print("all checked")
