# yaml-language-server: $schema=../../scenario.schema.json
name: database-power-loss
summary: The database loses power during a commit; the message must survive, or be retried.
protocol: channel-servers
topology: { clients: 3, rooms: [general] }
network: { latency: { min: 10ms, p50: 10ms, p90: 10ms, p99: 10ms, max: 10ms } }

operations:
  - { at: 500ms, client: c1, broadcast: general, text: Who wants lunch }

faults:
  - { at: 500ms, partition: { isolate: cs1 }, for: 100ms }
  - { at: 510ms, disk-stall: db, for: 100ms }
  - { at: 580ms, power-loss: db, restart: 200ms }
