name: mongodb
summary: A replica set of one member, which first shuts down at SIGTERM and then loses its power. Clients follow a change stream.
programs:
  db:
    setup: mkdir -p /data/db
    exec: mongod --replSet chat --bind_ip_all
  init: { run: ./init.mjs, after: [db] }
  client: { run: ./client.mjs, role: client, count: 2, after: [init] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms }
faults:
  - { at: 1s, deploy: db }
  - { at: 5s, power-loss: db, restart: 200ms }
heal: { within: 30s }
