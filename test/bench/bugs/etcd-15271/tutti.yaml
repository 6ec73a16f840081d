programs:
  etcd:
    count: 3
    exec: exec installed/$VERSION
    ready: http://localhost:2379/health
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 3, after: [etcd] }
topology: { rooms: [general] }
chaos: everything
