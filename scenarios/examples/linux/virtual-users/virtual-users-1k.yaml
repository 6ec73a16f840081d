# yaml-language-server: $schema=../../../scenario.schema.json
name: virtual-users-1k
summary: One of two gateways crashes under 1,000 users, who reconnect and miss nothing.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
  gateway: { run: ./gateway.mjs, count: 2, after: [redis] }
  client:
    run: ../../../clients/websocket.mjs
    role: client
    users: 1000
    count: 4
    after: [gateway]
    env: { SERVER: 'ws://gateway:3000' }
topology: { rooms: [general] }
workload: { broadcasts: 10, every: 100ms }
faults:
  - { at: 450ms, crash: gateway1, restart: 1s }
