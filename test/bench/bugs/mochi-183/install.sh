build() (
  mkdir -p "$1.src" && cd "$1.src"
  cp ../../server.go .
  printf 'module server\ngo 1.27\nrequire github.com/mochi-co/mqtt/v2 %s\n' "$2" > go.mod
  go build -mod=mod -o "../$1" .
)
build buggy v2.2.4
build fixed v2.2.5
