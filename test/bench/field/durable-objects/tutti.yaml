name: durable-objects
summary: A chat on Durable Objects with SQLite, under an unchanged wrangler dev.
# The runtime rejects a compatibility_date in the future.
start-date: 2027-01-02
programs:
  server:
    exec: node node_modules/wrangler/bin/wrangler.js dev --ip 0.0.0.0
    ready: 8787
    restart: 1s
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
chaos: everything
# The idle server runs timers, so virtual time costs CPU time.
limits: { absence: 2m }
heal: { within: 1m }
