import { readSettings, type Settings } from '../../../../src/protocols/raft-chat/state/settings.ts';

/** The default settings, some of them changed. */
export function knobs(changed: Readonly<Record<string, number>> = {}): Settings {
  const topology = {
    shards: 1,
    replicas: 3,
    gateways: 1,
    tiers: {},
    clients: 1,
    rooms: [],
    retention: Number.POSITIVE_INFINITY,
  };
  return readSettings({ ...topology, settings: changed });
}
