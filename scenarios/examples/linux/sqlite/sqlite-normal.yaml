# yaml-language-server: $schema=../../../scenario.schema.json
name: sqlite-normal
summary: A Python server commits to SQLite with synchronous=normal, so a power loss takes acknowledged messages.
programs:
  # With `full`, nothing is lost.
  server: { exec: python3 server.py, env: { SYNCHRONOUS: normal } }
  client: { exec: python3 client.py, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 100ms }
heal: { within: 15s }
faults:
  - { at: 1500ms, power-loss: server, restart: 300ms }
# After the loss, a client resumes from a position that new messages reuse, and skips them.
expect: { violated: [lost, not-delivered] }
