import { describe, expect, it } from 'vitest';
import type { ScenarioFault } from '../../../../src/api/index.ts';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import type { AnyPacket, Host, Protocol } from '../../../../src/contract/index.ts';
import { describeEvent } from '../../../../src/explain/trace/describe.ts';
import { traceOf } from '../../../../src/run/details.ts';
import { execute } from '../../../../src/run/execution.ts';
import { recordedCaseOf } from '../../../../src/run/recorded-case.ts';
import { type Case, caseOf, mapFaults } from '../../../../src/scenario/index.ts';

type Handler = (host: Host<AnyPacket>) => void;

const news = { kind: 'news' };

function fanOut(host: Host<AnyPacket>): void {
  host.observe.sometimes('begun');
  host.send(2, news);
  host.observe.sometimes('between');
  host.disk.write('log', 0, Uint8Array.of(1), () => {});
  host.send(3, news);
  host.observe.sometimes('done');
}

/** The handler runs twice in one microsecond. */
function onTimers(handler: Handler): Handler {
  return (host) => {
    for (const name of ['first', 'second']) host.setTimer(name, 1_000, () => handler(host));
  };
}

/** Runs three nodes, of which c1 boots with `boot`. `lines` has the sends, the reports and the faults. */
function runWith(boot: Handler, fault: ScenarioFault, change = (stated: Case) => stated) {
  const protocol: Protocol = {
    name: 'fan-out',
    summary: 'A test.',
    sometimes: ['begun', 'between', 'done'],
    layout: () =>
      ['c1', 'c2', 'c3'].map((name) => ({
        name,
        role: 'client',
        boot(host) {
          if (name === 'c1') boot(host);
          return { receive() {}, perform() {} };
        },
      })),
  };
  const scenario = {
    protocol: 'fan-out',
    topology: { clients: 3, rooms: ['room1'] },
    operations: [{ at: '1s', client: 'c2', broadcast: 'room1' }],
    faults: [{ ...fault, restart: 'never' } as ScenarioFault],
  } as const;
  const prepared = prepareScenario(scenario, { protocol });
  const execution = execute({
    system: prepared,
    case: change(caseOf(prepared.scenario)),
    keepsTrace: true,
    recordDecisions: true,
  });
  const lines = traceOf(execution).entries.flatMap((entry) => {
    if (entry.what === 'send') return `to c${entry.other}`;
    if (entry.what === 'observe') return String(entry.detail[0]);
    return ['crash', 'power-loss', 'violation'].includes(entry.what) ? describeEvent(entry, (id) => `c${id}`) : [];
  });
  return { lines, execution, hasWritten: execution.simulator.node(1).disk.sizeBytes > 0 };
}

const afterFirstSend = { after: { sent: 'news' }, crash: 'it' } as const;
const atPoint = (nth: number) => ({ after: { 'crash-point': 'c1' }, nth, crash: 'it' }) as const;
const untilDiskCall = ['begun', 'to c2', 'between', 'c1 crashes after 1 of its sends, just before a disk call'];
const wholeHandler = ['begun', 'to c2', 'between', 'to c3', 'done'];

describe('a crash inside a handler', () => {
  it.each([
    [{ after: { sometimes: 'begun' }, 'power-loss': 'it' }, ['begun', 'c1 loses power just before a send']],
    [afterFirstSend, untilDiskCall],
    [atPoint(1), ['begun', 'c1 crashes just before a send']],
    [atPoint(2), untilDiskCall],
    [atPoint(3), ['begun', 'to c2', 'between', 'c1 crashes after 1 of its sends']],
    [atPoint(4), [...wholeHandler, 'begun', 'c1 crashes just before a send']],
    [{ ...afterFirstSend, nth: 2 }, [...wholeHandler, 'c1 crashes']],
  ] as const)('comes before the next effect, also in a replay: %j', (fault, expected) => {
    const { lines, execution } = runWith(onTimers(fanOut), fault);
    expect(lines).toEqual(expected);
    expect(runWith(onTimers(fanOut), fault, () => recordedCaseOf(execution)).lines).toEqual(expected);
  });

  it('interrupts no other node', () => {
    const { lines } = runWith(onTimers(fanOut), { ...afterFirstSend, crash: 'c3' });
    expect(lines).toEqual([...wholeHandler, ...wholeHandler, 'c3 crashes']);
  });

  it('interrupts a boot', () => {
    expect(
      runWith(fanOut, afterFirstSend, (stated) => ({
        ...stated,
        ...mapFaults(stated, (action) => ({ ...action, isInStartup: true })),
      })).lines,
    ).toEqual(untilDiskCall);
  });

  it('cannot be caught, and the rest of the handler cannot fail', () => {
    const stubborn: Handler = (host) => {
      try {
        fanOut(host);
      } catch {
        host.send(3, news);
      } finally {
        fanOut(host);
      }
      throw new Error('too late');
    };
    expect(runWith(onTimers(stubborn), afterFirstSend).lines).toEqual(untilDiskCall);
  });

  it('may complete a pending disk call, but never a later one', () => {
    const outcomesAt = (nth: number) =>
      new Set(
        [...'12345678'].map(
          (seed) => runWith(onTimers(fanOut), atPoint(nth), (stated) => ({ ...stated, seed })).hasWritten,
        ),
      );
    expect(outcomesAt(2)).toEqual(new Set([false]));
    expect(outcomesAt(3)).toEqual(new Set([false, true]));
  });
});
