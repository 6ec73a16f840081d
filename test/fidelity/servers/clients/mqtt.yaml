programs:
  broker:
    exec: |
      printf '%s\n' 'listener 1883' 'allow_anonymous true' 'max_queued_messages 0' "persistence $PERSISTENCE" > mosquitto.conf
      exec mosquitto -c mosquitto.conf
    env: { PERSISTENCE: "true" }
    restart: 1s
  client:
    run: ../../../../scenarios/clients/mqtt.mjs
    role: client
    count: 3
    after: [broker]
    env: { SERVER: "mqtt://broker" }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
chaos: [network, disconnects, deploys, clocks]
