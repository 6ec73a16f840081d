/usr/bin/python3 -m pip install -q --target buggy aiohttp==3.9.0 yarl==1.9.4 multidict==6.0.5
/usr/bin/python3 -m pip install -q --target fixed aiohttp==3.9.1 yarl==1.9.4 multidict==6.0.5
