/** Bugs of callbacks that throw, of cold starts, and of turns of the event loop. README.md describes them. */

import type { Bug } from './catalogue.ts';
import { checksOf } from './checks.ts';

export const callbacks: readonly Bug[] = [
  {
    name: 'foedus-123',
    reference: 'https://github.com/HewlettPackard/foedus_code/issues/123',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('stall'),
  },
  {
    name: 'houston-623',
    reference: 'https://github.com/gethouston/houston/pull/623',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('lost', 'not-delivered', 'out-of-order', 'stall'),
  },
  {
    name: 'ifc-lite-946',
    reference: 'https://github.com/LTplus-AG/ifc-lite/pull/946',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'opencode-27959',
    reference: 'https://github.com/anomalyco/opencode/pull/27959',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('not-delivered', 'lost'),
  },
  {
    name: 'paho-445',
    reference: 'https://github.com/eclipse-paho/paho.mqtt.python/pull/445',
    fixed: ['programs.client.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'rpc-websockets-83',
    reference: 'https://github.com/elpheria/rpc-websockets/issues/83',
    fixed: ['programs.client.env.VERSION=fixed'],
    checks: checksOf('not-delivered', 'lost'),
  },
  {
    name: 'stompjs-481',
    reference: 'https://github.com/stomp-js/stompjs/issues/481',
    fixed: ['programs.client.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'wacli-179',
    reference: 'https://github.com/openclaw/wacli/pull/179',
    fixed: ['programs.worker.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
];
