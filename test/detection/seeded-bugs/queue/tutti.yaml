summary: A worker runs jobs side by side, and saves one position for all of them. `MISTAKE` plants a mistake.
programs:
  broker: { run: ./broker.mjs, reliable: true }
  worker: { run: ./worker.mjs, restart: 1s, after: [broker] }
  client: { run: ./client.mjs, role: client, count: 2, after: [broker] }
topology: { rooms: [jobs] }
# A crash repeats the jobs that are in work. A graceful stop does not.
guarantees: { order: none, delivery: at-least-once }
chaos: [crashes]
