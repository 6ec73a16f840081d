import { Aedes } from 'aedes';
import { serve } from '../shared/mqtt-broker.mjs';

await serve(await Aedes.createBroker({ drainTimeout: 2000 }), 1);
