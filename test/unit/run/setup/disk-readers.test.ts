import { describe, expect, it } from 'vitest';
import type { AnyPacket, DiskReader, DurableMessage, Protocol } from '../../../../src/contract/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

const { scenario: few, protocol: sound } = inlineScenario(
  'protocol: chat-server, topology: { clients: 2 }, workload: { broadcasts: 8 }',
);
const crash = inlineScenario('protocol: chat-server, faults: [{ at: 50ms, crash: chat1, restart: never }]').scenario
  .faults;

/** The violations of a run in which the server's disk readers give some other answers. */
function violationsWith(
  otherwise: (reader: DiskReader) => Partial<DiskReader>,
  handlerMs = 10_000,
  faults: typeof crash = [],
): readonly string[] {
  const protocol: Protocol<AnyPacket> = {
    ...sound,
    diskReader: (node) => {
      const reader = sound.diskReader?.(node);
      return reader === undefined ? undefined : spoiled(reader, otherwise(reader));
    },
  };
  const scenario = { ...few, faults, limits: { ...few.limits, handlerMs } };
  const { findings } = run(optionsOf(protocolSystem(protocol), scenario));
  return findings.map(({ property, check, description }) => `${property}/${check}: ${description}`);
}

function spoiled(reader: DiskReader, answers: Partial<DiskReader>): DiskReader {
  return {
    changed: (...change) => reader.changed(...change),
    removed: (file) => reader.removed(file),
    head: () => reader.head(),
    holds: (slot) => reader.holds(slot),
    votersAt: (slot) => reader.votersAt(slot),
    slotOf: (room, messageId) => reader.slotOf(room, messageId),
    contents: () => reader.contents(),
    ...answers,
  };
}

function* each(
  contents: Iterable<DurableMessage>,
  change: (durable: DurableMessage, nth: number) => DurableMessage,
): Generator<DurableMessage> {
  let nth = 0;
  for (const durable of contents) yield change(durable, ++nth);
}

describe('a disk reader', () => {
  it('is not reported if it is correct', () => {
    expect(violationsWith(() => ({}))).toEqual([]);
  });

  it.each(['[1]', '[[0]]', '[[2]]', '[["chat1"]]'])('is blamed first for the voters %s', (voters) => {
    expect(violationsWith(() => ({ votersAt: () => JSON.parse(voters) }))[0]).toBe(
      `contract/misread: chat1 has a disk reader that returns ${voters} from votersAt(), but must return lists of the ids of replicas, such as [[1, 2, 3]]`,
    );
  });

  it('may list the voters in any order, but must list the same ones', () => {
    const withVoters = (first: number[], later: number[]) => {
      let readers = 0;
      return violationsWith(() => {
        const voters = ++readers === 1 ? first : later;
        return { votersAt: () => [voters] };
      }).filter((violation) => violation.startsWith('contract/misread'));
    };
    expect(withVoters([1, 2], [2, 1])).toEqual([]);
    expect(withVoters([1, 1], [1, 2])).toEqual([expect.stringContaining('the voter set')]);
  });

  /** Says after some syncs that it has nothing. */
  const forgetful = (reader: DiskReader): Partial<DiskReader> => {
    let told = 0;
    const changed: DiskReader['changed'] = (...change) => {
      told++;
      reader.changed(...change);
    };
    return { changed, head: () => (told > 3 ? undefined : reader.head()) };
  };

  it('must have the same head after each sync as after the whole disk', () => {
    expect(violationsWith(forgetful)).toContainEqual(
      expect.stringMatching(
        /^contract\/misread: chat1 has a disk reader that says that its head is none when updated after each sync, but server .* when given the whole disk at once$/,
      ),
    );
  });

  it('must have the same head, too, if its node never restarts', () => {
    const [violation] = violationsWith(forgetful, 10_000, crash);
    expect(violation).toMatch(/^contract\/misread: chat1 has a disk reader/);
  });

  it('must have the same messages after each sync as after the whole disk', () => {
    let readers = 0;
    const fickle = (reader: DiskReader): Partial<DiskReader> => {
      const isFed = ++readers === 1;
      return {
        contents: () =>
          each(reader.contents(), (durable, nth) => (isFed && nth === 2 ? { ...durable, digest: 7 } : durable)),
      };
    };
    expect(violationsWith(fickle)).toContainEqual(
      expect.stringMatching(
        /^contract\/misread: chat1 has a disk reader that says that message 2 is .* with digest 7 when updated after each sync, but /,
      ),
    );
  });

  it('must hold the slots that it returns', () => {
    const boastful = (reader: DiskReader): Partial<DiskReader> => ({
      slotOf: (room, messageId) => reader.slotOf(room, messageId) ?? reader.head(),
      contents: () => [],
    });
    expect(violationsWith(boastful)).toContainEqual(
      expect.stringMatching(
        /^contract\/misread: chat1 has a disk reader that returns .* from slotOf\(\) for .*, but does not list it in contents\(\)$/,
      ),
    );
  });

  it('must return a slot for each message that it lists', () => {
    const findings = violationsWith(() => ({ slotOf: () => undefined }));
    expect(findings).toContainEqual(
      expect.stringMatching(
        /^contract\/misread: chat1 has a disk reader that lists .* in contents\(\), but returns no slot for it from slotOf\(\)$/,
      ),
    );
  });

  it('must return the bytes that were applied', () => {
    const garbled = (reader: DiskReader): Partial<DiskReader> => ({
      contents: () => each(reader.contents(), (durable) => ({ ...durable, digest: durable.digest + 1 })),
    });
    expect(violationsWith(garbled)).toContainEqual(
      expect.stringMatching(/^persisted\/stored-differs: chat1's disk holds .* with other bytes than were sent$/),
    );
  });

  it('that throws on the whole disk breaks the contract, and does not end the run', () => {
    let readers = 0;
    const frail = (): Partial<DiskReader> => {
      if (++readers === 1) return {};
      return {
        head: () => {
          throw new Error('too much at once');
        },
      };
    };
    expect(violationsWith(frail)).toContainEqual(
      expect.stringMatching(/^contract\/threw: chat1 throws Error: too much at once in its disk reader/),
    );
  });

  it('that is endless is interrupted', () => {
    let readers = 0;
    const endless = (reader: DiskReader): Partial<DiskReader> => {
      // Each execution makes one at its start and one at its end.
      if (++readers % 2 === 1) return {};
      return {
        head: () => {
          for (;;) reader.head();
        },
      };
    };
    expect(violationsWith(endless, 500)).toEqual([
      'contract/misread: chat1 has a disk reader that fails at the end of the run: it did not end within 500 ms',
    ]);
  });

  it('that is endless on initial files is a setup error', () => {
    const stubborn = (reader: DiskReader): Partial<DiskReader> => ({
      head: () => {
        for (;;) reader.head();
      },
    });
    expect(() => violationsWith(stubborn, 200)).toThrow(
      'a disk reader of chat-server fails on the initial files: it did not end within 200 ms',
    );
  });
});
