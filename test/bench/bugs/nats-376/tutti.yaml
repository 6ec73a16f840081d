programs:
  nats: { exec: nats-server --jetstream --store_dir /data, restart: 500ms }
  client: { run: ./client.mjs, role: client, count: 2, after: [nats], env: { VERSION: buggy } }
chaos: everything
