. ../../shared/install-nats.sh
