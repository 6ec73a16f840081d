programs:
  store: { run: ../shared/store.mjs, restart: 500ms, files: { /data/: "" } }
  server: { run: ./server.mjs, after: [store], restart: 500ms, env: { VERSION: buggy } }
  client: { run: ../shared/stream-client.mjs, role: client, count: 2, after: [server], restart: 1s }
topology: { rooms: [general] }
heal: { within: 30s }
operations:
  - { at: 500ms, client: c1, broadcast: general, count: 3, every: 100ms }
  - { at: 12s, client: c1, broadcast: general }
faults:
  # The clients return while the store is unreachable, so the first load of the new server fails.
  - { at: 2s, partition: { between: [server, store] }, for: 8s }
  - { at: 2s, crash: server, restart: 500ms }
