# yaml-language-server: $schema=../../../scenario.schema.json
name: outbox-locked
summary: A lock makes the rows of a Postgres outbox commit in the order of their ids. Nothing is lost, even at a power loss.
programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB
    setup: |
      initdb -D /data -U postgres -A trust --locale=C --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
  client:
    run: ../../../clients/postgres.mjs
    role: client
    count: 3
    after: [db]
    env: { SERVER: 'postgres://postgres@db' }
topology: { rooms: [general] }
network: { latency: wan }
workload: { broadcasts: 60, every: 10ms }
heal: { within: 15s }
faults:
  - { at: 1500ms, power-loss: db, restart: 300ms }
