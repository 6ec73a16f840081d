programs:
  server: { run: ./server.mjs }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], env: { VERSION: buggy } }
guarantees: { delivery: at-least-once, order: none, persisted: false }
chaos: everything
