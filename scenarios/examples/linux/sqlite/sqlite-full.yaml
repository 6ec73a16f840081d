# yaml-language-server: $schema=../../../scenario.schema.json
name: sqlite-full
summary: A Python server commits to SQLite with synchronous=full, and keeps every acknowledged message through a power loss.
programs:
  server: { exec: python3 server.py, env: { SYNCHRONOUS: full } }
  client: { exec: python3 client.py, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 100ms }
heal: { within: 15s }
faults:
  - { at: 1500ms, power-loss: server, restart: 300ms }
