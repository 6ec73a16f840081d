import { beforeEach, describe, expect, it, vi } from 'vitest';
import { defined } from '../../../src/base/assert.ts';
import { type AnyPacket, type Process, type Protocol, whenStarted } from '../../../src/contract/index.ts';
import { protocolSystem } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { failureOf } from '../../../src/search/failures/failure.ts';
import { replay } from '../../../src/search/failures/replay.ts';
import { shrink } from '../../../src/search/failures/shrink/index.ts';
import { checkDeterminism } from '../../../src/search/load/self-check.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { runUnguarded } from '../../../src/simulator/sandbox/guard.ts';
import { cpuClock } from '../../../src/simulator/sandbox/time-limit.ts';
import { forgetfulServer, inlineScenario } from '../../support/inline-scenario.ts';
import { run } from '../../support/run.ts';
import { optionsOf, withCode } from '../../support/run-options.ts';

/** As a stopped process or a sleeping machine: wall time passes, and no CPU time. */
function sleep(ms: number): void {
  runUnguarded(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms));
}

/** The CPU time since the test began. Only `compute` uses any, so the speed of the machine makes no difference. */
let cpuMs = 0;

function compute(ms: number): void {
  cpuMs += ms;
  sleep(ms);
}

/** Packets received since the test began. */
let packets = 0;

beforeEach(() => {
  cpuMs = 0;
  packets = 0;
  const clock = vi.spyOn(cpuClock, 'read').mockImplementation(() => cpuMs);
  return () => clock.mockRestore();
});

/** The protocol, with something to do before it handles each packet. */
function withDelay(protocol: Protocol, delay: (packet: number) => void): Protocol {
  const delayed = (process: Process<AnyPacket>): Process<AnyPacket> => ({
    perform: (operation) => process.perform?.(operation),
    state: () => process.state?.(),
    receive(from, packet) {
      delay(++packets);
      return process.receive(from, packet);
    },
  });
  const layout: Protocol['layout'] = (topology) =>
    protocol.layout(topology).map((node) => ({ ...node, boot: (host) => delayed(whenStarted(host, node.boot(host))) }));
  return { ...protocol, layout };
}

const few = 'protocol: chat-server, topology: { clients: 2 }, workload: { broadcasts: 5 }, limits: { handler: 100ms }';
const { scenario, code, protocol } = inlineScenario(few);
const options = optionsOf(code, scenario);
const undisturbed = () => run(options);

/** Sleeps for longer than a handler may take, in the middle of the first execution. */
const sleepsOnce = (nth: number) => {
  if (nth === 9) sleep(1_000);
};

describe('a run during which the machine sleeps', () => {
  it('has the same result', () => {
    expect(run(withCode(options, protocolSystem(withDelay(protocol, sleepsOnce))))).toEqual(undisturbed());
  });

  it('has the same result if the machine sleeps in every handler', () => {
    const dozes = withDelay(protocol, (nth) => sleep(nth % 40 === 0 ? 300 : 0));
    expect(run(withCode(options, protocolSystem(dozes)))).toEqual(undisturbed());
  });

  it('has the same trace', () => {
    const traceOf = (under: Protocol) => {
      const entries: TraceEntry[] = [];
      run({ ...withCode(options, protocolSystem(under)), tracer: { record: (entry) => entries.push(entry) } });
      return entries;
    };
    expect(traceOf(withDelay(protocol, sleepsOnce))).toEqual(traceOf(protocol));
  });

  it('passes its self-check', () => {
    const sleepy = withCode(options, protocolSystem(withDelay(protocol, sleepsOnce)));
    expect(checkDeterminism(sleepy, undisturbed())).toEqual({ seed: '1', divergence: undefined });
  });
});

describe('a run with many slow handlers', () => {
  it('passes if each of them ends within the limit', () => {
    const slow = withDelay(protocol, (nth) => compute(nth < 20 ? 40 : 0));
    expect(run(withCode(options, protocolSystem(slow)))).toEqual(undisturbed());
  });
});

describe('a failure, while the machine sleeps now and then', () => {
  const { mutant = '', ...given } = inlineScenario(`${forgetfulServer}, limits: { handler: 100ms }`);
  const forgetful = given.protocol.mutants?.[mutant]?.apply(given.protocol);
  if (forgetful === undefined) throw new Error(`there is no mutant "${mutant}"`);
  const prepared = {
    ...given,
    mutant: undefined,
    code: protocolSystem(forgetful),
    protocolSpecifier: './forgetful.ts',
  };
  const findFailure = () => defined(failureOf(prepared, caseOf(prepared.scenario, '1')), 'a failure');
  const sleepsOften = (nth: number) => {
    if (nth % 1000 === 7) sleep(200);
  };
  const sleepy = { ...prepared, code: protocolSystem(withDelay(forgetful, sleepsOften)) };

  it('is reproduced', () => {
    const failure = findFailure();
    expect(replay(failure, sleepy)).toEqual(replay(failure, prepared));
    expect(packets).toBeGreaterThanOrEqual(7);
  });

  it('is shrunk in the same way', () => {
    const failure = findFailure();
    const small = shrink(prepared, failure, { runs: 5 });
    if (small === undefined) throw new Error('seed 1 must fail again');
    expect(shrink(sleepy, failure, { runs: 5 })).toEqual(small);
  });
});
