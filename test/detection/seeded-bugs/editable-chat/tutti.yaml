summary: A chat with edits, deletions and removals. `MISTAKE` plants a mistake, and `STYLE` chooses another correct design.
programs:
  server: { run: ./server.mjs, restart: 200ms }
  client: { run: ./client.mjs, role: client, count: 3, after: [server] }
topology: { rooms: [general] }
heal: { within: 30s }
chaos: [disconnects, crashes]
