programs:
  server: { exec: exec installed/$VERSION, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { persisted: false }
heal: { within: 30s }
operations:
  # As strings, the ids 2 to 9 come after 12.
  - { at: 500ms, client: c1, broadcast: general, count: 12, every: 50ms }
  - { at: 4s, client: c1, broadcast: general }
faults:
  - { at: 2s, disconnect: c2, for: 500ms }
