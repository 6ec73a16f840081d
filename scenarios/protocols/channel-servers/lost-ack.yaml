# yaml-language-server: $schema=../../scenario.schema.json
name: lost-ack
summary: An acknowledgement is lost, so c1 retries its post; nobody may get the message twice.
protocol: channel-servers
topology: { clients: 3, rooms: [general] }
network: { latency: { min: 10ms, p50: 10ms, p90: 10ms, p99: 10ms, max: 10ms } }

operations:
  - { at: 500ms, client: c1, broadcast: general, text: Who wants lunch }

faults:
  - { at: 500ms, partition: { from: servers, to: c1 }, packets: ack, for: 100ms }
