# yaml-language-server: $schema=../../scenario.schema.json
name: large-room
summary: Fifty gateways get each message to 10,000 members within 500 ms; one gateway is too slow.
protocol: channel-servers
topology:
  gateways: 50
  clients: 10000
  rooms: 1
  capacity: { gateway: 50000 } # 20 µs for each packet
settings: { pingUs: 5000000, retryUs: 600000 }
network: { latency: zone }
deadlines: { delivery: 500ms }

operations:
  - { at: 1000ms, client: c1, broadcast: general, text: We have shipped }
  - { at: 1050ms, client: c2, broadcast: general, text: Hooray }
  - { at: 1100ms, client: c3, broadcast: general, text: Well done }
  - { at: 1150ms, client: c4, broadcast: general, text: At last }
  - { at: 1200ms, client: c5, broadcast: general, text: Cake is in the kitchen }
