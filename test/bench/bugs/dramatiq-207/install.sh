/usr/bin/python3 -m pip install -q --target buggy dramatiq==1.5.0 redis==3.5.3
/usr/bin/python3 -m pip install -q --target fixed dramatiq==1.6.0 redis==3.5.3
