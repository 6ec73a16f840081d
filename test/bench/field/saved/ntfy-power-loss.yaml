name: ntfy-power-loss
summary: ntfy acknowledges a message and loses power. SQLite's deleted journal returns, and rolls the message back.
programs:
  ntfy: { exec: ntfy serve --listen-http :8080 --cache-file /data/cache.db, files: { /data/: "" } }
  client: { run: ../ntfy/client.mjs, role: client, count: 2, after: [ntfy] }
topology: { rooms: [general] }
guarantees: { delivery: at-least-once, order: none }
workload: { broadcasts: 1 }
faults: [{ at: 200ms, power-loss: ntfy }]
expect: lost
