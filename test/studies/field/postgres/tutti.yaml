name: postgres
summary: A work queue in a table. A worker locks a row with SKIP LOCKED, and deletes it when the work is done.
programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB -c idle_in_transaction_session_timeout=5s
    restart: 1s
    setup: |
      initdb -D /data -U postgres -A trust --locale=C -E UTF8 --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
      echo 'CREATE TABLE jobs (id bigserial PRIMARY KEY, text text)' | postgres --single -D /data postgres
  client: { run: ./client.mjs, role: client, count: 2, after: [db] }
topology: { rooms: [general] }
guarantees: { to: one, delivery: at-least-once }
chaos: everything
