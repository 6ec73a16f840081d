# yaml-language-server: $schema=../../scenario.schema.json
name: burst-at-reconnect
summary: A client sends a burst just while another one catches up; no message may fall between history and live stream.
protocol: raft-chat
topology: { replicas: 3, gateways: 2, clients: 3, rooms: 1 }
workload: { broadcasts: 30, every: 100ms, alphabet: unicode }
faults:
  - { at: 600ms, disconnect: c1, for: 200ms }
  - { at: 1400ms, disconnect: c1, for: 200ms }
operations:
  - { at: 800ms, client: c2, broadcast: general, count: 40, every: 500us }
  - { at: 1600ms, client: c2, broadcast: general, count: 40, every: 500us }
