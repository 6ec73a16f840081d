import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { failureReportOf, findingToShow, runCase } from '../../../../src/run/index.ts';
import { describeFailures } from '../../../../src/search/failures/describe.ts';
import { eventCount, failureOfRun, lastEventOf } from '../../../../src/search/failures/failure.ts';
import { chooseProtocol, prepare } from '../../../../src/search/load/prepare.ts';
import { statedOptions } from '../../../support/run-options.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

interface Variant {
  /** An expression for a field of each packet. */
  readonly tag?: string;
  readonly state?: string;
  /** A statement that each packet runs. */
  readonly onPacket?: string;
}

/** The protocol delivers each message twice, so its finding comes early in a long run. */
function describedWith({ tag = '0', state = '0', onPacket = '' }: Variant) {
  const source = `import { defineProtocol } from 'tutti/contract';
    let inModule = 0;
    export default defineProtocol({
      name: 'twice',
      peer(host) {
        let inProcess = 0;
        return {
          broadcast(message) {
            for (const peer of host.peers) host.send(peer, { kind: 'data', message, tag: ${tag} });
          },
          receive(_from, { message }) {
            outside.received++;
            ${onPacket};
            host.deliver(message);
            host.deliver(message);
          },
          state: () => ${state},
        };
      },
    });`;
  // A global of the test outlives a run.
  vi.stubGlobal('outside', { received: 0 });
  onTestFinished(() => void vi.unstubAllGlobals());
  const folder = temporaryFolder({ 'twice.ts': source });
  const text = '{ protocol: twice, workload: { broadcasts: 1000, every: 1ms }, guarantees: { order: none } }';
  const prepared = prepare({ file: 'twice.yaml', text }, chooseProtocol(join(folder, 'twice.ts')));
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  const options = statedOptions(prepared);
  const ran = runCase(options);
  const failure = failureOfRun(prepared, options.case, ran, findingToShow(ran.result)!);
  const found = { failure, report: failureReportOf(ran.result, failure.finding) };
  let events = 0;
  const { failures, check } = describeFailures(prepared, [found], (progress) => {
    events = Math.max(events, progress.events);
  });
  return { ...failures[0]!, check, events };
}

it('the describing run supplies the checkpoints of the failure file', () => {
  const { failure } = describedWith({});
  expect(failure.checkpoints?.every).toBeLessThan(8);
  expect(lastEventOf(failure) - eventCount(failure.checkpoints!)).toBeLessThan(8);
});

it('a protocol that breaks a built-in, and with it the trace, is not called non-deterministic', () => {
  const { failure, report, check } = describedWith({
    onPacket: "Array.prototype.push = () => { throw new Error('no'); }",
  });
  expect(failure.finding.check).toBe('banned');
  expect(check?.divergence).toBeUndefined();
  expect(report.evidence).toMatchObject({ missing: undefined });
});

it('the describing run goes to the end, and gives the finding its evidence', () => {
  const { failure, report, check, events } = describedWith({});
  expect(check).toEqual({ divergence: undefined });
  expect(events).toBeGreaterThan(0.9 * lastEventOf(failure));
  expect(report.evidence).toMatchObject({ missing: undefined });
  expect(report.timeline.at(-1)?.mark).toBe('violation');
});

it('a state() that changes the run is no lack of determinism', () => {
  const { report, check } = describedWith({ tag: 'inProcess', state: 'inProcess++' });
  expect(check).toEqual({ divergence: undefined });
  expect(report.timeline).not.toEqual([]);
});

it('a variable that processes share is reported, and the finding still gets its timeline', () => {
  const { report, check } = describedWith({ tag: 'inModule++' });
  expect(check?.divergence?.cause).toBe('shared');
  expect(report.timeline).not.toEqual([]);
});

it('a run that does not repeat is reported, and describes nothing', () => {
  const { report, check } = describedWith({ tag: 'outside.received' });
  expect(check?.divergence).toMatchObject({ cause: 'unrepeatable', firstDifference: { event: expect.any(Number) } });
  expect(report.timeline).toEqual([]);
  expect(report.evidence?.missing).toMatch(/^all events, because the run went differently/);
});
