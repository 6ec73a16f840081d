programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB
    setup: |
      initdb -D /data -U postgres -A trust -E UTF8 --locale=C --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
    restart: 1s
  client: { exec: exec /usr/bin/python3 client.py, role: client, count: 2, after: [db], env: { VERSION: buggy } }
topology: { rooms: [general] }
guarantees: { to: connected, order: per-sender }
# A notification has less than 8,000 bytes.
workload: { size: 16B..1KiB }
chaos: everything
