# yaml-language-server: $schema=../../scenario.schema.json
name: channel-crash
summary: A room's channel server is cut off, and crashes just after an acknowledgement; the message must survive.
protocol: channel-servers
topology: { clients: 3, rooms: [general] }
network: { latency: { min: 10ms, p50: 10ms, p90: 10ms, p99: 10ms, max: 10ms } }

operations:
  - { at: 500ms, client: c1, broadcast: general, text: Who wants lunch }

faults:
  # The ring gives the room to cs1.
  - { at: 500ms, partition: { from: cs1, to: gateways }, for: 100ms }
  - { at: 580ms, crash: cs1, restart: 2s }
