# Services write their messages to a table in transactions, and poll it.
programs:
  db: { run: ./db.mjs, files: { /data/: "" } }
  client: { run: ./client.mjs, role: client, count: 2, after: [db] }
topology: { rooms: [general] }
guarantees: { persisted: false, history: none }
heal: { within: 5s }
chaos: [disconnects]
