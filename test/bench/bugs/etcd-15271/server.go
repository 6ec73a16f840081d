// One of three members of etcd, with a short log. etcd 3.5 has no flag for the length of the log.
package main

import (
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
)

// The versions have different names for these fields of embed.Config, but read the same file.
const settings = `
name: $HOSTNAME
data-dir: /data
initial-cluster: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
listen-peer-urls: http://0.0.0.0:2380
initial-advertise-peer-urls: http://$HOSTNAME:2380
listen-client-urls: http://0.0.0.0:2379
advertise-client-urls: http://$HOSTNAME:2379
enable-grpc-gateway: true
`

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	check(os.WriteFile("/tmp/etcd.yaml", []byte(os.ExpandEnv(settings)), 0o600))
	config, err := embed.ConfigFromFile("/tmp/etcd.yaml")
	check(err)
	config.SnapshotCount = 10
	config.SnapshotCatchUpEntries = 5
	config.ExperimentalWatchProgressNotifyInterval = 5 * time.Second

	etcd, err := embed.StartEtcd(config)
	check(err)
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	select {
	case <-stop:
		etcd.Close()
	case <-etcd.Server.StopNotify():
		log.Fatal("etcd has stopped")
	}
}
