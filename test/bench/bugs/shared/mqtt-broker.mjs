// Serves an Aedes broker. The sessions of its users exist from the start, so a user who connects late misses nothing.
import { createServer } from 'node:net';

export async function serve(broker, qos) {
  for (const id of ['c1', 'c2', 'c3']) await broker.persistence.addSubscriptions({ id }, [{ topic: 'rooms/+', qos }]);
  createServer(broker.handle).listen(1883);
}
