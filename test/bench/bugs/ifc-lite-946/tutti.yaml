programs:
  store: { run: ../shared/store.mjs, restart: 500ms, files: { /data/: "" } }
  server: { run: ./server.mjs, after: [store], restart: 500ms, env: { VERSION: buggy } }
  client: { run: ../shared/stream-client.mjs, role: client, count: 2, after: [server], restart: 1s }
topology: { rooms: [general] }
chaos: everything
