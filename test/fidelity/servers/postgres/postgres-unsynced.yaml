name: postgres-unsynced
summary: With synchronous_commit=off, crashes and power losses take acknowledged messages from Postgres.
programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -B 2MB -N 20 -c recovery_init_sync_method=syncfs -c synchronous_commit=off -c wal_writer_delay=10s
    setup: |
      initdb -D /data -U postgres -A trust --locale=C --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
  client:
    run: ../../../../scenarios/clients/postgres.mjs
    role: client
    count: 2
    after: [db]
    env: { SERVER: "postgres://postgres@db" }
topology: { rooms: [general] }
disk: { latency: { p50: 500us, p90: 1ms, p99: 5ms, max: 10ms } }
workload: { broadcasts: 60, every: 50ms }
faults:
  - { every: 450ms..800ms, until: 800ms, crash: db, restart: 100ms }
  - { every: 1s..1500ms, until: 3s, power-loss: db, restart: 100ms }
heal: { within: 8s }
expect: lost
