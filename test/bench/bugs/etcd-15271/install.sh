build() (
  mkdir -p "$1.src" && cd "$1.src"
  cp ../../server.go .
  printf 'module server\ngo 1.27\nrequire go.etcd.io/etcd/server/v3 %s\n' "$2" > go.mod
  go build -mod=mod -o "../$1" .
)
build buggy v3.5.7
build fixed v3.5.8
