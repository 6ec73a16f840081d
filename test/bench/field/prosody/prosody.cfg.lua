data_path = "/data"
certificates = "/data"
log = { info = "*console" }
modules_enabled = { "disco", "ping", "saslauth", "smacks" }
modules_disabled = { "s2s" }

storage = "sql"
sql = { driver = "SQLite3", database = "prosody.sqlite" }
-- This needs LuaSQLite3. With LuaDBI it has no effect: ../reports/prosody-sqlite-tune.md.
sqlite_tune = "safe"

-- Any user may log in, without TLS.
authentication = "insecure"
insecure_open_authentication = "Yes please, I know what I'm doing!"
c2s_require_encryption = false
allow_unencrypted_plain_auth = true

VirtualHost "prosody"

Component "rooms.prosody" "muc"
modules_enabled = { "muc_mam" }
muc_log_all_rooms = true
muc_log_expires_after = "never"
muc_room_default_persistent = true
muc_room_locking = false
storage_archive_item_limit = 1000000
