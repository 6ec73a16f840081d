# Debian 12 has 2.0.11.
mkdir -p buggy/sbin && cp /usr/sbin/mosquitto buggy/sbin
micromamba create -qy -p "$PWD/fixed" -c conda-forge mosquitto=2.0.20
