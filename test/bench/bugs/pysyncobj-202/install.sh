/usr/bin/python3 -m pip install -q --target buggy pysyncobj==0.3.15
/usr/bin/python3 -m pip install -q --target fixed pysyncobj==0.3.16
