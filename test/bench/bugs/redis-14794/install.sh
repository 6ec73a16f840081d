micromamba create -qy -p "$PWD/buggy" -c conda-forge redis-server=8.6.0
micromamba create -qy -p "$PWD/fixed" -c conda-forge redis-server=8.6.2
