server_name: chat
report_stats: false
signing_key_path: /data/signing.key
media_store_path: /data/media
macaroon_secret_key: secret
trusted_key_servers: []
listeners: [{ port: 8008, type: http, bind_addresses: [0.0.0.0], resources: [{ names: [client] }] }]
database:
  name: psycopg2
  args:
    {
      host: db,
      user: postgres,
      dbname: postgres,
      cp_min: 1,
      cp_max: 3,
      keepalives_idle: 10,
      keepalives_interval: 10,
      keepalives_count: 3,
    }
enable_registration: true
enable_registration_without_verification: true
bcrypt_rounds: 4
presence: { enabled: false }
rc_message: &unlimited { per_second: 100000, burst_count: 100000 }
rc_registration: *unlimited
rc_login: { address: *unlimited, account: *unlimited, failed_attempts: *unlimited }
rc_joins_per_room: *unlimited
