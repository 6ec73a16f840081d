name: mosquitto
summary: QoS 1 with persistent sessions, on a Mosquitto that saves after each change.
programs:
  broker:
    exec: mosquitto -c mosquitto.conf
    restart: 1s
    files:
      /data/: ""
      mosquitto.conf: |
        listener 1883
        allow_anonymous true
        max_queued_messages 0
        persistence true
        persistence_location /data/
        autosave_on_changes true
        autosave_interval 1
  client:
    run: ../../../../scenarios/libraries/clients/mqtt.mjs
    role: client
    count: 2
    after: [broker]
    env: { SERVER: "mqtt://broker" }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
chaos: everything
