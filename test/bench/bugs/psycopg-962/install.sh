/usr/bin/python3 -m pip install -q --target buggy 'psycopg[binary]==3.2.3'
/usr/bin/python3 -m pip install -q --target fixed 'psycopg[binary]==3.2.4'
