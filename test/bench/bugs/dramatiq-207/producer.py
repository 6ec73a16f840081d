import tutti
from jobs import work

tutti.run_client(send=lambda _connection, message: work.send(message.text), retry=True)
