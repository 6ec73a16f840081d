GOBIN=$PWD/buggy go install github.com/nats-io/nats-server/v2@v2.10.26
GOBIN=$PWD/fixed go install github.com/nats-io/nats-server/v2@v2.10.28
