programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], restart: 1s, env: { VERSION: buggy } }
topology: { rooms: [general] }
heal: { within: 30s }
operations:
  - { at: 500ms, client: c1, broadcast: general, count: 300, every: 10ms }
faults:
  # The answer to `subscribe` waits on the link until a notification follows, and c2 reads both at once.
  - { at: 1s, disconnect: c2, for: 500ms }
  - { at: 1s, grey: c2, loss: 0%, delay: 10ms..100ms, for: 2s }
