import { randomUUID } from 'node:crypto';
import { Aedes } from 'aedes';
import { serve } from '../shared/mqtt-broker.mjs';

const broker = await Aedes.createBroker({ drainTimeout: 2000 });

// No release has a fix. A PUBREL has no `brokerId`, so the store takes any two of them for the same packet.
if (process.env.VERSION === 'fixed') {
  const update = broker.persistence.outgoingUpdate.bind(broker.persistence);
  broker.persistence.outgoingUpdate = (client, packet) =>
    update(client, packet.brokerId ? packet : { ...packet, brokerId: randomUUID(), brokerCounter: 1 });
}

await serve(broker, 2);
