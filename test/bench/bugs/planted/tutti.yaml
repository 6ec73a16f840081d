programs:
  server: { run: ./server.mjs, restart: 300ms, files: { /data/: "" }, env: { VARIANT: ok } }
  client: { run: ./client.mjs, role: client, count: 3, env: { VARIANT: ok } }
chaos: everything
