/usr/bin/python3 -m pip install -q --target buggy paho-mqtt==1.5.0
/usr/bin/python3 -m pip install -q --target fixed paho-mqtt==1.5.1
