name: mongodb
summary: A replica set of one member, which first shuts down at SIGTERM and then loses its power.
programs:
  db:
    setup: mkdir -p /data/db
    exec: mongod --replSet chat --bind_ip_all
    restart: 1s
  init: { run: ./init.mjs, after: [db], reliable: true, env: { JOURNAL: "yes" } }
  client:
    run: ../../../../scenarios/clients/mongodb.mjs
    role: client
    count: 2
    after: [init]
    env: { SERVER: "mongodb://db/chat?replicaSet=chat" }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms }
faults:
  - { at: 1s, deploy: db }
  - { at: 5s, power-loss: db, restart: 200ms }
heal: { within: 30s }
