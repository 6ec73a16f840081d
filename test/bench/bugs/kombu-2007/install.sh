/usr/bin/python3 -m pip install -q --target buggy celery==5.4.0 redis==5.0.4 async-timeout==4.0.3 kombu==5.3.7
/usr/bin/python3 -m pip install -q --target fixed celery==5.4.0 redis==5.0.4 async-timeout==4.0.3 kombu==5.4.0
