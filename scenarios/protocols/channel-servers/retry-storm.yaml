# yaml-language-server: $schema=../../scenario.schema.json
name: retry-storm
summary: One of two gateways dies, and its 500 members return at once; the other gateway must recover from that.
protocol: channel-servers
topology:
  gateways: 2
  clients: 1000
  rooms: 1
  capacity: { gateway: 2500 } # 400 µs for each packet
settings: { batchUs: 200000, pingUs: 3000000, retryUs: 50000 }
network: { latency: zone }
workload: { broadcasts: 5, every: 1s }

faults:
  - { at: 4s, crash: gw1, restart: never }
