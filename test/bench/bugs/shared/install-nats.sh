GOBIN=$PWD/buggy go install github.com/nats-io/nats-server/v2@v2.10.18
GOBIN=$PWD/fixed go install github.com/nats-io/nats-server/v2@v2.12.15
