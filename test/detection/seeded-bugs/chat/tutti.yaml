# The toy for the plan: a correct chat with one seeded bug for each generator.
programs:
  store:
    run: ./store.mjs
    restart: 1s
    files: { /data/: "" }
    commands: { compact: request }
    upgrade: { env: { VERSION: "2" } }
  front: { run: ./front.mjs, after: [store], env: { STORE: store } }
  client: { run: ./client.mjs, role: client, count: 3, after: [front], env: { FRONTS: front } }
limits: { absence: 20m }
chaos: everything
