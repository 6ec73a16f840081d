# yaml-language-server: $schema=../../scenario.schema.json
name: lost-push
summary: A packet from a gateway to c3 is lost; c3 must still get the question before its answer.
protocol: channel-servers
topology: { clients: 3, rooms: [general] }
network: { latency: { min: 10ms, p50: 10ms, p90: 10ms, p99: 10ms, max: 10ms } }

operations:
  - { at: 500ms, client: c1, broadcast: general, text: Who wants lunch }
  - { at: 570ms, client: c2, broadcast: general, text: I do }

faults:
  - { at: 500ms, partition: { from: gateways, to: c3 }, for: 100ms }
