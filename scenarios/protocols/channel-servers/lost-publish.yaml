# yaml-language-server: $schema=../../scenario.schema.json
name: lost-publish
summary: A stored message never reaches its channel server, and the room stays silent; all must get it in time.
protocol: channel-servers
topology: { clients: 3, rooms: [general] }
network: { latency: { min: 10ms, p50: 10ms, p90: 10ms, p99: 10ms, max: 10ms } }
deadlines: { delivery: 1s }

operations:
  - { at: 500ms, client: c1, broadcast: general, text: Who wants lunch }
  - { at: 15s, client: c1, broadcast: general, text: Anyone there }

faults:
  - { at: 500ms, partition: { from: [web1, web2], to: cs1 }, for: 100ms }
