micromamba create -qy -p "$PWD/buggy" -c conda-forge etcd=3.4.7
micromamba create -qy -p "$PWD/fixed" -c conda-forge etcd=3.4.9
