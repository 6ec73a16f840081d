"""A chat in memory on aiohttp. POST sends a message, and a WebSocket streams the messages from a position onward."""
import asyncio
import os
import sys

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
from aiohttp import web

texts = []
sockets = set()
sends = set()


def push(socket, text):
    """A slow reader must not delay the others, so each send is a task. Tasks start in the order of their creation."""
    send = asyncio.create_task(socket.send_str(text))
    sends.add(send)
    send.add_done_callback(sends.discard)


async def say(request):
    text = (await request.json())["text"]
    if text not in texts:
        texts.append(text)
        for socket in sockets:
            push(socket, text)
    return web.Response()


async def follow(request):
    socket = web.WebSocketResponse(heartbeat=5)
    await socket.prepare(request)
    for text in texts[int(request.query["after"]) :]:
        push(socket, text)
    sockets.add(socket)
    try:
        await socket.receive()
    finally:
        sockets.remove(socket)
    return socket


app = web.Application(client_max_size=0)
app.add_routes([web.post("/", say), web.get("/", follow)])
web.run_app(app, port=3000)
