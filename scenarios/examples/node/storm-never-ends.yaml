# yaml-language-server: $schema=../../scenario.schema.json
summary: 50 users reconnect at once. Their logins time out in a database's queue, and their retries keep it full.
programs:
  accounts: { run: ./storm/accounts.mjs, capacity: 10 }
  login: { run: ./storm/login.mjs, after: [accounts] }
  chat: { run: ./http-chat/server-with-log.mjs }
  client: { run: ./storm/client.mjs, role: client, users: 50, after: [login, chat] }
topology: { rooms: [general] }
workload: { broadcasts: 3, every: 1s, senders: [c1] }
faults:
  - { at: 1500ms, storm: client, for: 1s }
heal: { within: 20s }
expect: stuck
