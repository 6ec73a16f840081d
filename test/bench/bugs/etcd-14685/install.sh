# `go install` refuses etcd's module, because of its `replace` directives.
build() (
  mkdir -p "$1.src" && cd "$1.src"
  printf 'module etcd\ngo 1.27\nrequire go.etcd.io/etcd/server/v3 %s\n' "$2" > go.mod
  go build -mod=mod -o "../$1/etcd" go.etcd.io/etcd/server/v3
)
build buggy v3.5.5
build fixed v3.5.6
