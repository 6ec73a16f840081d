programs:
  server: { run: ./server.mjs, restart: 200ms, env: { VARIANT: ok } }
  client: { run: ./client.mjs, role: client, count: 3, after: [server], env: { VARIANT: ok } }
chaos: everything
