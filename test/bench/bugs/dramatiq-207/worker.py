import signal

from jobs import broker, dramatiq, report

report(type="receives")
report(type="subscribed", room="jobs")
dramatiq.Worker(broker, worker_threads=1).start()
signal.pause()
