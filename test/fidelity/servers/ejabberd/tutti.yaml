name: ejabberd
summary: A group chat without an archive, so only connected clients get a message.
programs:
  xmpp:
    exec: ejabberdctl foreground
    user: ejabberd
    ready: 5222
    files:
      /etc/ejabberd/ejabberd.yml: |
        hosts: [xmpp]
        listen: [{ port: 5222, ip: 0.0.0.0, module: ejabberd_c2s }]
        auth_method: [anonymous]
        anonymous_protocol: sasl_anon
        modules: { mod_muc: { history_size: 0 } }
  client: { run: ./client.mjs, role: client, count: 2, after: [xmpp] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms }
guarantees: { to: connected, delivery: at-most-once }
faults: [{ at: 2s, crash: xmpp, restart: 200ms }]
heal: { within: 10s }
