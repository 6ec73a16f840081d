# Gives the role of the chat its permission. A repetition changes nothing.
"installed/$VERSION/bin/etcdctl" --endpoints etcd1:2379,etcd2:2379,etcd3:2379 "$@" \
  role grant-permission chat readwrite --prefix chat/
