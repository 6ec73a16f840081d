"""A work queue of Celery on Redis. A worker acknowledges a job after it has reported the job."""
import json
import os
import sys

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
from celery import Celery

app = Celery("jobs", broker="redis://redis")
app.conf.task_acks_late = True
app.conf.broker_connection_max_retries = None
app.conf.broker_transport_options = {"visibility_timeout": 10, "socket_timeout": 5, "socket_connect_timeout": 5}


def report(**fields):
    with open("/dev/tutti", "w") as device:
        device.write(json.dumps(fields) + "\n")


@app.task(name="work")
def work(text):
    report(type="delivered", room="jobs", text=text)
