programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" }, env: { VERSION: buggy } }
  client: { run: ../shared/stream-client.mjs, role: client, count: 2, after: [server], restart: 1s }
topology: { rooms: [general] }
heal: { within: 30s }
operations:
  - { at: 3s, client: c1, broadcast: general }
faults:
  # The log exists, and has no record yet.
  - { at: 1s, deploy: server }
