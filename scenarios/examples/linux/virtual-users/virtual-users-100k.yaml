# yaml-language-server: $schema=../../../scenario.schema.json
name: virtual-users-100k
summary: One of four gateways crashes under 100,000 users, who reconnect and miss nothing.
large: true
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
  gateway: { run: ./gateway.mjs, count: 4, after: [redis] }
  client:
    run: ../../../clients/websocket.mjs
    role: client
    users: 100000
    count: 8
    after: [gateway]
    env: { SERVER: 'ws://gateway:3000' }
topology: { rooms: [general] }
workload: { broadcasts: 10, every: 100ms }
faults:
  - { at: 450ms, crash: gateway1, restart: 1s }
