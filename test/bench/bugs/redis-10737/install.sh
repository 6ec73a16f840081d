micromamba create -qy -p "$PWD/buggy" -c conda-forge redis-server=7.0.0
micromamba create -qy -p "$PWD/fixed" -c conda-forge redis-server=7.0.4
