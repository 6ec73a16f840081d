"""A chat on SQLite. A request is a line of JSON, {"say": text} or {"after": id}, and the answer is a list of rows."""
import json
import os
import socketserver
import sqlite3
import threading

db = sqlite3.connect("chat.db", isolation_level=None, check_same_thread=False)
db.execute("PRAGMA journal_mode = wal")
db.execute(f"PRAGMA synchronous = {os.environ['SYNCHRONOUS']}")
db.execute("CREATE TABLE IF NOT EXISTS messages (id INTEGER PRIMARY KEY, text TEXT UNIQUE)")
# After a crash, the log may hold a commit that is not synced yet. A retry of its message would write and sync nothing.
db.execute("PRAGMA wal_checkpoint")
lock = threading.Lock()


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        request = json.loads(self.rfile.readline())
        if "say" in request:
            statement = "INSERT OR IGNORE INTO messages (text) VALUES (:say)"
        else:
            statement = "SELECT id, text FROM messages WHERE id > :after ORDER BY id"
        with lock:
            rows = db.execute(statement, request).fetchall()
        self.wfile.write(json.dumps(rows).encode())


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("0.0.0.0", 3000), Handler).serve_forever()
