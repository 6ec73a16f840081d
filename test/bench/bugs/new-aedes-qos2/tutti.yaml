programs:
  server: { run: ./server.mjs, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
guarantees: { order: none, persisted: false }
chaos: everything
