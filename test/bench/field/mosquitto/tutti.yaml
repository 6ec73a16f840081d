name: mosquitto
summary: QoS 1 with persistent sessions, on a Mosquitto that commits to SQLite in each turn of its event loop.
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
        persistence_location /data/
        global_plugin mosquitto_persist_sqlite.so
        plugin_opt_sync extra
        plugin_opt_flush_period 0
  client:
    run: ../../../../scenarios/clients/mqtt.mjs
    role: client
    count: 2
    after: [broker]
    env: { SERVER: "mqtt://broker" }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
chaos: everything
