name: postgres
summary: Postgres keeps every acknowledged message through crashes and power losses.
programs:
  db:
    exec: >
      exec postgres -D /data -h 0.0.0.0 -B 2MB -N 20 -c recovery_init_sync_method=syncfs
      -c synchronous_commit=$SYNC -c wal_writer_delay=10s
    env: { SYNC: "on" }
    restart: 1s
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
