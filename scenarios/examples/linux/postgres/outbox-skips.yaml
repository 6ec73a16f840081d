# yaml-language-server: $schema=../../../scenario.schema.json
name: outbox-skips
summary: Readers poll a Postgres outbox by id, and skip a row whose transaction commits late.
programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB
    restart: 1s
    setup: |
      initdb -D /data -U postgres -A trust --locale=C --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
  # Without `LOCK: 'no'`, nothing is lost.
  client:
    run: ../../../clients/postgres.mjs
    role: client
    count: 3
    after: [db]
    env: { SERVER: 'postgres://postgres@db', LOCK: 'no' }
topology: { rooms: [general] }
network: { latency: wan }
workload: { broadcasts: 60, every: 10ms }
heal: { within: 15s }
expect: not-delivered
