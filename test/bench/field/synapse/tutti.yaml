name: synapse
summary: A Matrix room on Synapse and Postgres. Clients retry with a transaction id, and page through the room.
programs:
  db:
    exec: postgres -D /data -h 0.0.0.0 -k /tmp -B 16MB
    restart: 1s
    setup: |
      initdb -D /data -U postgres -A trust --locale=C -E UTF8 --wal-segsize=1 --no-sync
      echo 'host all all all trust' >> /data/pg_hba.conf
  synapse:
    setup: generate_signing_key -o /tmp/signing.key && mkdir /data && mv /tmp/signing.key /data
    exec: synapse_homeserver -c homeserver.yaml
    after: [db]
    ready: http://localhost:8008/health
    restart: 1s
  init: { run: ./init.mjs, after: [synapse], reliable: true }
  client: { run: ./client.mjs, role: client, count: 2, after: [init] }
topology: { rooms: [general] }
# On a hard disk, Postgres syncs its files for over a minute after a crash.
disk: { latency: ssd }
heal: { within: 1m }
chaos: everything
