build() (
  mkdir -p "$1.src/tutti" && cd "$1.src"
  cp ../../client.go . && cp ../../../../../../src/clients/user/tutti.go tutti
  printf 'module client\ngo 1.27\nrequire github.com/redis/go-redis/v9 %s\n' "$2" > go.mod
  go build -mod=mod -o "../$1" .
)
build buggy v9.7.1
build fixed v9.7.3
