programs:
  server: { run: ./server.mjs, restart: 200ms, env: { VARIANT: ok } }
  client: { exec: node user.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
chaos: everything
