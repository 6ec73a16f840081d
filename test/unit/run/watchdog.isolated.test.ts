/** After a timeout, a process shares no watchdog any more. So these tests have their own, and their order matters. */
import { Session } from 'node:inspector';
import { expect, it, vi } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defineProtocol } from '../../../src/contract/index.ts';
import { runCase } from '../../../src/run/index.ts';
import { protocolSystem } from '../../../src/run/setup/protocol-system.ts';
import { cpuClock } from '../../../src/simulator/sandbox/time-limit.ts';
import { statedOptions, withCode } from '../../support/run-options.ts';

const optionsOf = (scenario: object) => statedOptions(prepareScenario(scenario, {}));

it('a run with a layout, disk readers and a mutant needs no watchdog for each of them', () => {
  const options = optionsOf({ protocol: 'raft-chat', mutant: 'ack-before-sync', workload: { broadcasts: 1 } });
  const timeouts = vi.spyOn(Session.prototype, 'post');
  let batches = 0;
  runCase({ ...options, onProgress: () => void batches++ });
  // The final check of the three disk readers needs one more, and at most three on a busy machine.
  expect(timeouts).toHaveBeenCalled();
  expect(timeouts.mock.calls.length - batches).toBeLessThanOrEqual(3);
  timeouts.mockRestore();
});

it('an endless handler in the first batch is blamed, and its change of a built-in is undone', () => {
  const original = Math.hypot;
  const protocol = defineProtocol({
    name: 'spinner',
    peer: () => ({
      broadcast() {
        Math.hypot = () => 0;
        for (;;);
      },
      receive() {},
    }),
  });
  const options = optionsOf({ protocol: 'best-effort', limits: { handler: '200ms' } });
  const { findings } = runCase(withCode(options, protocolSystem(protocol))).result;
  expect(Math.hypot).toBe(original);
  expect(findings.map(({ check }) => check)).toContain('limit-exceeded');
});

it('the boots of all nodes may together take longer than one handler', () => {
  const protocol = defineProtocol({
    name: 'slow-starter',
    peer() {
      const endMs = cpuClock.read() + 20;
      while (cpuClock.read() < endMs);
      return { broadcast() {}, receive() {} };
    },
  });
  const options = optionsOf({ protocol: 'best-effort', topology: { clients: 40 }, limits: { handler: '300ms' } });
  const { findings } = runCase(withCode(options, protocolSystem(protocol))).result;
  expect(findings.map(({ check }) => check)).not.toContain('limit-exceeded');
});
