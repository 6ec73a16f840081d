"""A chat in a file: asyncio serves, and a child process writes. A request is "say TEXT" or "list"."""
import asyncio
import gzip
import os
import random
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    if os.environ["SYNC"] == "true":
        os.fsync(descriptor)
    os.close(descriptor)


def load():
    """A missing or torn file counts as empty: gzip has a checksum."""
    try:
        return gzip.decompress(Path("messages").read_bytes()).decode().splitlines()
    except Exception:
        return []


def store(lines):
    Path("next").write_bytes(gzip.compress("\n".join(lines).encode(), 0))
    sync("next")
    os.replace("next", "messages")
    sync(".")


async def serve(reader, writer):
    verb, _, argument = (await reader.readline()).decode().rstrip("\n").partition(" ")
    async with lock:
        if verb == "say" and argument not in messages:
            messages.append(argument)
            await asyncio.wrap_future(pool.submit(store, messages))
        lines = messages if verb == "list" else []
    writer.write("\n".join([*lines, "."]).encode())
    writer.close()


async def main():
    server = await asyncio.start_server(serve, "0.0.0.0", 3000)
    await server.serve_forever()


if __name__ == "__main__":
    print(random.random(), hash("x"), time.time(), flush=True)
    messages = load()
    lock = asyncio.Lock()
    pool = ProcessPoolExecutor(1)
    pool.submit(store, messages).result()
    asyncio.run(main())
