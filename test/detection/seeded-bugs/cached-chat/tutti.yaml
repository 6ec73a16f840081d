summary: A chat whose server keeps a room in memory only while it has members. `MISTAKE` plants a mistake.
programs:
  store: { run: ./store.mjs, restart: 1s }
  server: { run: ./server.mjs, restart: 1s, after: [store] }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { order: none }
chaos: [disconnects, crashes, network]
