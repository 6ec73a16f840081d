programs:
  server: { run: ./server.mjs }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], env: { VERSION: buggy } }
topology: { rooms: [general] }
guarantees: { order: per-sender, persisted: false, history: none }
heal: { within: 30s }
operations:
  - { at: 500ms, client: c1, broadcast: general }
  # The server applies this message, and its acknowledgement is lost.
  - { at: 1100ms, client: c1, broadcast: general }
  - { at: 2s, client: c1, broadcast: general }
faults:
  - { at: 1s, partition: { from: server, to: c1 }, for: 1s }
  - { at: 1500ms, disconnect: c1, for: 1s }
