# The checks of `run.sh`. Both platforms run the same version of Node, so all digests must be equal.
tutti='node C:\tutti\dist\cli\main.js'
linux() { node "$checkout/dist/cli/main.js" "$@" || [[ $? = [13] ]]; }
expect() { grep -qE "$1" "$output" || { echo "expected the output /$1/" >&2; exit 1; }; }
digests() { grep -hE '"(digest|verdict)":' "$@"; }

windows 0 npm start
expect 'A message is lost after a power loss'
expect 'failed: reproduced'

# Protocols, and programs in CommonJS, ES modules and TypeScript, with packages and addons.
scenarios='test/support/fixtures/programs/portable/portable.yaml test/support/fixtures/chats/socketio-restart.yaml leader-crash'
# The first scenario sends no message, so its verdict is inconclusive.
windows 3 "$tutti run $scenarios --json"
expect '"digest":'
diff <(cd "$checkout" && linux run $scenarios --json | digests) <(digests "$output")

# A search of a program and of a user's protocol. Each platform replays the other's failures of the program.
rm -rf "$drive/my project"
mkdir "$drive/my project"
cd "$drive/my project"
windows 0 "$tutti init --program chats\\program"
windows 0 "$tutti init chats\\protocol"
search='explore --seeds 3 --workers 1 --no-shrink'
windows 1 "$tutti $search chats\\program\\tutti.yaml chats\\protocol\\tutti.yaml --out windows"
linux $search chats/*/tutti.yaml --out linux >/dev/null
diff <(digests linux/*.json) <(digests windows/*.json)
windows 1 "$tutti replay linux\\*.json"
expect 'failed: reproduced'
diff <(linux replay windows/*.json | grep ' failed: ') <(grep ' failed: ' "$output")
echo 'All checks have passed under Wine.'
