import { promisify } from 'node:util';
import { serve } from '../shared/mqtt-broker.mjs';

const aedes = await import(process.env.VERSION);

if (process.env.VERSION === 'fixed') {
  // The fix is this option: the broker drops a subscriber that does not read for so long.
  await serve(await aedes.Aedes.createBroker({ drainTimeout: 2000 }), 1);
} else {
  const broker = aedes.default();
  broker.persistence.addSubscriptions = promisify(broker.persistence.addSubscriptions);
  await serve(broker, 1);
}
