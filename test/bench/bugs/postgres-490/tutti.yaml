programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB
    setup: |
      initdb -D /data -U postgres -A trust -E UTF8 --locale=C --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
      echo 'CREATE TABLE chat (id serial, room text, text text); CREATE UNIQUE INDEX ON chat (md5(text))' | postgres --single -D /data postgres
    restart: 500ms
  server: { run: ./server.mjs, after: [db], restart: 500ms, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
chaos: everything
