name: centrifugo
summary: A channel with recovery on two Centrifugo nodes. Its history is in a Redis that syncs before it answers.
programs:
  redis:
    exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  centrifugo: { exec: centrifugo -c config.yaml, count: 2, after: [redis], restart: 1s }
  client: { run: ./client.mjs, role: client, count: 2, users: 200, after: [centrifugo] }
topology: { rooms: [general] }
# With recovery, "it's possible to achieve 'at least once' guarantee within the history retention time and size"
# (centrifugal.dev/docs/getting-started/design). Offsets order the history, and its "persistence properties are then
# inherited from Redis" (centrifugal.dev/docs/server/history_and_recovery).
guarantees: { delivery: at-least-once }
chaos: everything
