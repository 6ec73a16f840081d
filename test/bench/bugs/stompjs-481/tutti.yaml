programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], restart: 1s, env: { VERSION: buggy } }
topology: { rooms: [general] }
chaos: everything
