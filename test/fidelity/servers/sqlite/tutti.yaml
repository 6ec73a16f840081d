name: sqlite
summary: SQLite with synchronous=full keeps every acknowledged message through crashes and power losses.
programs:
  server: { exec: python3 server.py, cwd: ../../../../scenarios/examples/linux/sqlite, env: { SYNCHRONOUS: full } }
  client:
    {
      exec: python3 client.py,
      cwd: ../../../../scenarios/examples/linux/sqlite,
      role: client,
      count: 2,
      after: [server],
    }
topology: { rooms: [general] }
disk: { latency: { p50: 2ms, p90: 4ms, p99: 8ms, max: 10ms } }
workload: { broadcasts: 40, every: 75ms }
faults:
  - { every: 450ms..800ms, until: 800ms, crash: server, restart: 100ms }
  - { every: 1s..1500ms, until: 3s, power-loss: server, restart: 100ms }
