name: ntfy
summary: A topic on ntfy with a cache file. Subscribers resume with the id of their last message.
programs:
  ntfy:
    # By default, the cache "syncs to disk on every write" (docs.ntfy.sh/config, "Tuning for scale").
    exec: ntfy serve --listen-http :8080 --cache-file /data/cache.db --cache-duration 1000d
    files: { /data/: "" }
    env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: 0.0.0.0/0, NTFY_VISITOR_SUBSCRIPTION_LIMIT: "10000" }
    restart: 1s
  client: { run: ./client.mjs, role: client, count: 2, users: 200, after: [ntfy] }
topology: { rooms: [general] }
# "You can read back what you missed by using the since= query parameter" (docs.ntfy.sh/subscribe/api).
# ntfy promises no order, and does not recognize a retry.
guarantees: { delivery: at-least-once, order: none }
chaos: everything
