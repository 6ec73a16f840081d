programs:
  broker:
    exec: mosquitto -c mosquitto.conf
    restart: 1s
    files:
      mosquitto.conf: |
        listener 1883
        allow_anonymous true
        persistence true
        max_queued_messages 0
  client:
    run: ../../../../scenarios/libraries/clients/mqtt.mjs
    role: client
    count: 3
    after: [broker]
    env: { SERVER: "mqtt://broker" }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
chaos: [network, disconnects, deploys, clocks]
