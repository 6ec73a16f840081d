micromamba create -qy -p "$PWD/buggy" -c conda-forge etcd=3.4.16
# Debian 12 has 3.4.23.
mkdir -p fixed/bin && cp /usr/bin/etcd fixed/bin
