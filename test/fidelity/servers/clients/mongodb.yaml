programs:
  db:
    setup: mkdir -p /data/db
    exec: mongod --replSet chat --bind_ip_all
    restart: 1s
  init: { run: ../mongodb/init.mjs, after: [db], reliable: true, env: { JOURNAL: "yes" } }
  client:
    run: ../../../../scenarios/clients/mongodb.mjs
    role: client
    count: 2
    after: [init]
    env: { SERVER: "mongodb://db/chat?replicaSet=chat" }
topology: { rooms: [general] }
chaos: everything
