programs:
  server: { exec: exec installed/$VERSION, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { persisted: false }
chaos: [network, disconnects, clocks]
