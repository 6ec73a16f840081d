programs:
  server: { run: ./server.mjs, restart: 1s, files: { /data/: "" }, env: { VARIANT: ok } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
chaos: everything
