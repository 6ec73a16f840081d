programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server], env: { VERSION: buggy } }
chaos: everything
