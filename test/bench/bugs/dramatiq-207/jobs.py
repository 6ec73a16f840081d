"""A work queue of Dramatiq on Redis. A worker acknowledges a job after it has reported the job."""
import json
import os
import sys
import time

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
import dramatiq
from dramatiq.brokers.redis import RedisBroker
from dramatiq.middleware import Retries

# Each command gives back the jobs of workers that have been silent for 10 s.
broker = RedisBroker(
    host="redis", socket_timeout=5, middleware=[Retries()], heartbeat_timeout=10_000, maintenance_chance=1_000_000
)


def report(**fields):
    with open("/dev/tutti", "w") as device:
        device.write(json.dumps(fields) + "\n")


@dramatiq.actor(broker=broker)
def work(text):
    time.sleep(0.02)
    report(type="delivered", room="jobs", text=text)
