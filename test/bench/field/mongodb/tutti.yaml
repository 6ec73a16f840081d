name: mongodb
summary: A change stream on a replica set of three, with majority writes.
programs:
  db:
    exec: mongod --replSet chat --bind_ip_all
    count: 3
    restart: 1s
    setup: mkdir -p /data/db
  init: { run: ./init.mjs, after: [db], reliable: true }
  client: { run: ./client.mjs, role: client, count: 2, after: [init] }
topology: { rooms: [general] }
heal: { within: 1m }
chaos: everything
