name: prosody
summary: An XMPP group chat on Prosody and SQLite. Clients resume their stream, or else catch up from the archive.
programs:
  prosody:
    exec: prosody -F --config ./prosody.cfg.lua
    files: { /data/: "" }
    ready: 5222
    restart: 1s
  client: { run: ./client.mjs, role: client, count: 2, users: 50, after: [prosody] }
topology: { rooms: [general] }
# The default guarantees. The archive has each message once, in the order of arrival (XEP-0313, "Archives"), and a
# resumed stream loses no stanza (XEP-0198). XMPP does not recognize a retry, so the client makes none.
chaos: everything
