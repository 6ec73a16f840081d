from jobs import app, report

report(type="receives")
report(type="subscribed", room="jobs")
app.worker_main(["worker", "--pool=solo", "--loglevel=INFO"])
