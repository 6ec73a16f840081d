name: redis
summary: A stream on a Redis primary and its replica. Both sync before a write is acknowledged. There is no failover.
programs:
  primary:
    # After a crash, Redis does not sync the log that it loads. See ../../../fidelity/servers/README.md.
    exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync always --repl-diskless-sync-delay 0
    restart: 1s
  replica:
    exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync always --replicaof primary 6379
    after: [primary]
    restart: 1s
  client: { run: ./client.mjs, role: client, count: 2, after: [replica] }
topology: { rooms: [general] }
chaos: everything
