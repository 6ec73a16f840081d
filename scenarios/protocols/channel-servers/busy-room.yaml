# yaml-language-server: $schema=../../scenario.schema.json
name: busy-room
summary: 1,000 members get 50 messages a second within 500 ms, because their gateway sends them in batches.
protocol: channel-servers
topology:
  gateways: 1
  clients: 1000
  rooms: 1
  capacity: { gateway: 20000 } # 50 µs for each packet
settings: { batchUs: 100000, pingUs: 5000000, retryUs: 600000 }
network: { latency: zone }
deadlines: { delivery: 500ms }
workload: { broadcasts: 50, every: 20ms }
