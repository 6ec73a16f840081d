import tutti
from jobs import work

tutti.run_client(send=lambda _connection, message: work.apply_async([message.text], retry=False), retry=True)
