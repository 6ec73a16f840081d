# yaml-language-server: $schema=../scenario.schema.json
name: burst-at-reconnect
summary: A client sends a burst just while another one catches up; no message may fall between history and live stream.
protocol: rooms
topology: { replicas: 3, gateways: 2, clients: 3, rooms: 1 }
workload: { broadcasts: 30, every: 100ms, alphabet: unicode }
faults:
  - { every: 500ms..800ms, disconnect: c1, for: 200ms }
  - { from: 600ms, after: { observed: connected, of: c1 }, times: 3, burst: c2, messages: 20, for: 10ms }
at-least: { burst: 2 }
