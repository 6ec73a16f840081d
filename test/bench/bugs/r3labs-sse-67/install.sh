# The releases 2.0.0 and 2.0.1. Their module path lacks /v2, so Go knows them only by their commits.
build() (
  mkdir -p "$1.src" && cd "$1.src"
  cp ../../server.go .
  printf 'module server\ngo 1.27\nrequire github.com/r3labs/sse %s\n' "$2" > go.mod
  go build -mod=mod -o "../$1" .
)
build buggy v0.0.0-20191119133840-aaec8ab50b85
build fixed v0.0.0-20191214223212-f0cc80f53f80
