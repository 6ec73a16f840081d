"""The worker imports this module. As a script, it is the producer."""
import json

from celery import Celery, signals

app = Celery("tasks", broker="redis://redis")
app.conf.task_acks_late = True


def report(**fields):
    with open("/dev/tutti", "w") as tutti:
        print(json.dumps(fields), file=tutti)


@signals.worker_ready.connect
def log_in(**_):
    report(type="subscribed", room="jobs")


@app.task(name="say")
def say(text):
    report(type="delivered", room="jobs", text=text)


if __name__ == "__main__":
    report(type="listens", kind="broadcast")
    for line in open("/dev/tutti", encoding="utf-8"):
        text = json.loads(line)["text"]
        try:
            say.delay(text)
            report(type="acknowledged", text=text)
        except say.OperationalError:
            report(type="unknown", text=text)
