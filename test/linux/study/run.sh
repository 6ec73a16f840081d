#!/usr/bin/env bash
# `npm run study -- NAME [OPTIONS]`: installs one system of the study, and explores it for 15 minutes on one core.
set -euo pipefail
cd "$(dirname "$0")"
name=${1:-}
shift || true

# Conda and Python environments have their own path built in, so they lie outside the project.
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/tutti/study/$name
conda() { micromamba create -qy -p "$prefix" -c conda-forge --override-channels "$@"; }

install() {
  case $name in
    kafka) mvn -q -f ../servers/kafka dependency:copy-dependencies -Dkafka=4.4.0 -DoutputDirectory="$PWD/kafka/libs" ;;
    mongodb) conda mongodb=8.3.7 ;;
    mosquitto) conda mosquitto=2.0.20 ;;
    nats) GOTOOLCHAIN=go1.27.3 GOBIN=$prefix/bin go install github.com/nats-io/nats-server/v2@v2.15.4 ;;
    postgres) conda postgresql=18.6 ;;
    rabbitmq)
      conda rabbitmq-server=4.2.5
      # The package's wrapper changes into its own `var`, which programs do not see.
      sed -i '/^cd /d' "$prefix/bin/rabbitmq-server"
      ;;
    redis) conda redis-server=8.8.0 ;;
    synapse)
      conda postgresql=18.6 python=3.12 pip
      "$prefix/bin/pip" install -q matrix-synapse==1.163.2 psycopg2-binary
      ;;
    *) echo "expected one of: $(dirname -- */tutti.yaml | xargs)" >&2 && exit 2 ;;
  esac
}
if [ ! -f "$prefix/installed" ]; then
  install
  mkdir -p "$prefix" && touch "$prefix/installed"
fi

PATH=$prefix/bin:$PATH exec node ../../../dist/cli/main.js explore "$name/tutti.yaml" --workers 1 --for 15m --no-shrink "$@"
