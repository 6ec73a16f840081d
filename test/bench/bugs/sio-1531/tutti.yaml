programs:
  server: { run: ./server.mjs }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], env: { VERSION: buggy } }
guarantees: { to: connected, delivery: at-most-once, order: per-sender }
chaos: everything
