# Creates the users, and turns on authentication.
etcdctl="installed/$VERSION/bin/etcdctl --endpoints etcd1:2379"
$etcdctl user add root:secret
$etcdctl user grant-role root root
$etcdctl user add chat:secret
$etcdctl role add chat
$etcdctl user grant-role chat chat
sh grant.sh
$etcdctl auth enable
