programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" }, env: { VERSION: buggy } }
  client: { run: ../shared/stream-client.mjs, role: client, count: 2, after: [server], restart: 1s }
topology: { rooms: [general] }
chaos: everything
