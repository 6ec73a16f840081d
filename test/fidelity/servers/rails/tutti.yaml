name: rails
summary: Action Cable under Puma, with all of Rails loaded.
programs:
  server:
    exec: puma --port 3000 --environment production
    env: { DATABASE_URL: "sqlite3:messages.db" }
    ready: 3000
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms }
faults: [{ at: 2s, crash: server, restart: 200ms }]
heal: { within: 10s }
