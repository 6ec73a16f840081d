python3 -m pip install -q --target buggy 'psycopg[binary]==3.2.3'
python3 -m pip install -q --target fixed 'psycopg[binary]==3.2.4'
