programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" }, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
chaos: [network, disconnects, deploys, crashes, clocks]
