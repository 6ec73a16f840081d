programs:
  server: { run: ./server.mjs }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], env: { VERSION: buggy } }
topology: { rooms: [general] }
guarantees: { order: per-sender, persisted: false, history: none }
chaos: [network, disconnects, clocks]
