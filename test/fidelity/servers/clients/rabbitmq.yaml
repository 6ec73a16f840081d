programs:
  rabbit:
    exec: rabbitmq-server
    user: rabbitmq
    ready: 5672
    restart: 1s
    files: { /etc/rabbitmq/rabbitmq.conf: "loopback_users = none\n" }
  client:
    run: ../../../../scenarios/clients/rabbitmq.mjs
    role: client
    count: 2
    after: [rabbit]
    env: { SERVER: "amqp://rabbit" }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
