programs:
  db:
    exec: exec postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB -c synchronous_commit=$SYNC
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
chaos: everything
