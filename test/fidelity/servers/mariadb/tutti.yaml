name: mariadb
programs:
  db:
    setup: mariadb-install-db --user=mysql
    exec: mariadbd --user=mysql --bind-address=0.0.0.0 --init-file=$PWD/schema.sql
    user: root
  client: { run: ./client.mjs, role: client, count: 2, after: [db] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
faults: [{ at: 1500ms, power-loss: db, restart: 200ms }]
heal: { within: 10s }
