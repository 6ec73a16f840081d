for version in buggy fixed; do GOBIN=$PWD/$version/current go install github.com/nats-io/nats-server/v2@v2.10.26; done
GOBIN=$PWD/buggy/next go install github.com/nats-io/nats-server/v2@v2.11.0
GOBIN=$PWD/fixed/next go install github.com/nats-io/nats-server/v2@v2.11.2
