programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" }, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
heal: { within: 30s }
workload: { broadcasts: 6, every: 500ms }
faults:
  # Each compaction has two renames. Between them, the database has no file.
  - { after: { renamed: server }, nth: 7, crash: it, restart: 500ms }
