#!/usr/bin/env bash
# `run.sh NAME [OPTIONS]`: installs one system of the study, and explores it on one core.
# The options are those of `tutti explore`. Without a budget, such as `--for 10m`, the whole plan runs.
set -euo pipefail
cd "$(dirname "$0")"
name=${1:-}
shift || true

# Conda and Python environments have their own path built in, so they lie outside the project.
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/tutti/study/$name
conda() { micromamba create -qy -p "$prefix" -c conda-forge --override-channels "$@"; }
debian() { curl -fsS "http://deb.debian.org/debian/pool/main/$1" -o "$prefix/download" && echo "$2 $prefix/download" | sha256sum -c; }

install() {
  case $name in
    centrifugo)
      conda redis-server=8.8.0
      GOBIN=$prefix/bin go install github.com/centrifugal/centrifugo/v6@v6.9.1
      npm install --no-save --prefix centrifugo centrifuge@5.8.0
      ;;
    kafka) mvn -q -f ../../fidelity/servers/kafka dependency:copy-dependencies -DoutputDirectory="$PWD/kafka/libs" ;;
    mongodb) conda mongodb=8.3.7 ;;
    mosquitto)
      # Needs cmake, libcjson-dev and libsqlite3-dev.
      mkdir -p "$prefix/source"
      debian m/mosquitto/mosquitto_2.1.2.orig.tar.gz a8e37cc4c1d4141e56c5a8729c5fa36b1f0b1ca95378a12131d68f0509de122a
      tar -xf "$prefix/download" -C "$prefix/source" --strip-components 1
      cmake -S "$prefix/source" -B "$prefix/build" -DCMAKE_INSTALL_{PREFIX="$prefix",RPATH="$prefix/lib"} \
        -DWITH_{TLS,TESTS,DOCS,APPS,LTO,WEBSOCKETS,HTTP_API,CTRL_SHELL,PLUGIN_EXAMPLES}=OFF
      make -C "$prefix/build" install
      ;;
    nats) GOBIN=$prefix/bin go install github.com/nats-io/nats-server/v2@v2.15.4 ;;
    ntfy)
      mkdir -p "$prefix"
      debian n/ntfy/ntfy_2.27.0-1_amd64.deb e4f77d78821034a87064e738fd5c6b551e702831be239af0425dd913554ecade
      dpkg -x "$prefix/download" "$prefix"
      mv "$prefix/usr/bin" "$prefix"
      ;;
    postgres) conda postgresql=18.6 ;;
    prosody)
      # Needs Debian 12 with lua5.4, lua-bitop, lua-expat, lua-filesystem, lua-sec and lua-socket.
      mkdir -p "$prefix"
      debian p/prosody/prosody_13.0.1-1~bpo12+1_amd64.deb 08ecfab4967bc021e2264dd7756b9b29e9cec861b75aa346d956a2149c6dff27
      dpkg -x "$prefix/download" "$prefix"
      debian l/lua-lsqlite3/lua-lsqlite3_0.9.6-1+b1_amd64.deb 15604b59a69e45cefb46a005839ba778e443e7558d71df4e02854f3215788fba
      dpkg -x "$prefix/download" "$prefix"
      cp -a "$prefix"/usr/{bin,lib} "$prefix"
      cp "$prefix"/lib/*/lua/5.4/lsqlite3.so "$prefix/lib/prosody"
      sed -i "/^CFG_/s|/usr/lib|$prefix/lib|" "$prefix/bin/prosody"
      npm install --no-save --prefix prosody @xmpp/client@0.14.0
      ;;
    rabbitmq)
      conda erlang=29.0.1
      debian r/rabbitmq-server/rabbitmq-server_4.3.6-1_all.deb a7a424c7c10444a297a6f9c58447309e1c2a075315e96843eb6ec3f6c964acc7
      dpkg -x "$prefix/download" "$prefix"
      mv "$prefix"/usr/lib/rabbitmq/lib/* "$prefix/lib/rabbitmq"
      ln -s "$prefix"/lib/rabbitmq/sbin/* "$prefix/bin"
      ;;
    redis) conda redis-server=8.8.0 ;;
    synapse)
      conda postgresql=18.6 python=3.12 pip
      "$prefix/bin/pip" install -q matrix-synapse==1.163.2 psycopg2-binary
      ;;
    *) echo "expected one of: $(dirname -- */tutti.yaml | grep -v durable-objects | xargs)" >&2 && exit 2 ;;
  esac
}
if [ ! -f "$prefix/installed" ]; then
  install
  mkdir -p "$prefix" && touch "$prefix/installed"
fi
# The clients import these packages, and each `npm ci` removes them.
(cd ../../.. && npm run -s fixtures)

PATH=$prefix/bin:$prefix/sbin:$PATH exec node ../../../dist/cli/main.js explore "$name/tutti.yaml" --workers 1 --no-shrink "$@"
