programs:
  server: { run: ./server.mjs, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 3, after: [server] }
guarantees: { delivery: at-least-once, order: none, persisted: false }
# The bug only delays messages, so the guarantees include a limit.
deadlines: { delivery: 10s }
chaos: everything
