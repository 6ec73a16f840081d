import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  type ContractViolation,
  type DiskReader,
  InvalidTopologyError,
  type NodeSpec,
  type Protocol,
} from '../../../../src/contract/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { SafeDiskReader } from '../../../../src/run/setup/disk-readers.ts';
import { buildNodeLayout, checkCommands, checkNodeNames, SetupError } from '../../../../src/run/setup/layout.ts';
import type { FaultRule, Target } from '../../../../src/scenario/index.ts';
import { withIds } from '../../../../src/scenario/index.ts';
import type { SystemUnderTest } from '../../../../src/simulator/index.ts';
import { scenarioWith } from '../../../support/results.ts';

const topology = { shards: 1, replicas: 1, gateways: 0, tiers: {}, clients: 1, rooms: [], retention: 1, settings: {} };
const boot = () => ({ receive: () => undefined });
const server: NodeSpec = { name: 's1', role: 'replica', boot };
const client: NodeSpec = { name: 'c1', role: 'client', boot };

function systemOf(nodes: () => readonly NodeSpec[], rest: Partial<Protocol> = {}): SystemUnderTest {
  return protocolSystem({ name: 'mine', summary: '', layout: nodes, ...rest });
}

describe('buildNodeLayout', () => {
  it('finds nodes by name, and lists clients in order', () => {
    const layout = buildNodeLayout(
      systemOf(() => [server, client]),
      topology,
    );
    expect([layout.nodeId('s1'), layout.nodeId('c1'), layout.nodeId('x')]).toEqual([1, 2, undefined]);
    expect(layout.clients).toEqual([2]);
  });

  it.each<[string, () => readonly NodeSpec[], string]>([
    ['two of a name', () => [server, server, client], 'defines two nodes named "s1"'],
    ['a name that is none', () => [{ ...server, name: 's 1' }, client], 'has the invalid node name "s 1"; use letters'],
    ['a client of another name', () => [server, { ...client, name: 'anna' }], 'calls client 1 "anna"; it must be "c1"'],
    ['too few clients', () => [server], 'defines 0 clients instead of 1'],
    ['a role that is none', () => [{ ...server, role: 'boss' as 'client' }], 'the role "boss"; roles are client'],
    ['no boot', () => [{ name: 's1', role: 'replica' } as unknown as NodeSpec], 'gives s1 no boot function'],
  ])('rejects %s', (_what, nodes, message) => {
    expect(() => buildNodeLayout(systemOf(nodes), topology)).toThrow(SetupError);
    expect(() => buildNodeLayout(systemOf(nodes), topology)).toThrow(message);
  });

  it.each<[unknown, string]>([
    [new Map(), 'mine gives s1 `initialFiles` that is no function; write `initialFiles: () => new Map('],
    [() => ({ log: new Uint8Array(0) }), 'mine returns no Map from the `initialFiles` of s1; write'],
    [() => new Map([['log', 'text']]), 'mine gives s1 the initial file "log", whose content is no Uint8Array'],
    [() => new Map([['a/log', new Uint8Array(0)]]), 'mine gives s1 the initial file "a/log", but a file name is'],
  ])('rejects wrong initial files: %#', (initialFiles, message) => {
    const system = systemOf(() => [{ ...server, initialFiles } as NodeSpec, client]);
    expect(() => buildNodeLayout(system, topology)).toThrow(message);
  });

  it.each<[unknown, string]>([
    [false, 'mine returns false from `diskReader` for s1; return a new reader, or undefined'],
    [class {}, 'mine returns a function or a class from `diskReader` for s1'],
    [{ changed() {}, head() {} }, 'mine gives s1 a disk reader without removed, holds, votersAt, slotOf, contents;'],
  ])('rejects a wrong disk reader: %#', (reader, message) => {
    const system = systemOf(() => [server, client], { diskReader: () => reader as DiskReader });
    expect(() => buildNodeLayout(system, topology)).toThrow(message);
  });

  it('reports why a protocol rejects a topology', () => {
    const wants = () => {
      throw new InvalidTopologyError('three replicas at least');
    };
    expect(() => buildNodeLayout(systemOf(wants), topology)).toThrow('mine: three replicas at least');
  });

  const fails = () => {
    throw new Error('no luck');
  };
  it.each<[string, SystemUnderTest]>([
    ['layout', systemOf(fails)],
    ['format', systemOf(() => [{ ...server, initialFiles: fails }, client])],
    ['diskReader', systemOf(() => [server, client], { diskReader: fails })],
  ])('names the place where %s throws', (_what, protocol) => {
    expect(() => buildNodeLayout(protocol, topology)).toThrow(
      /^mine cannot list its nodes: it throws Error: no luck \(.*layout.test.ts/,
    );
  });

  it('interrupts an endless layout', () => {
    const spins = () => {
      for (;;);
    };
    expect(() => buildNodeLayout(systemOf(spins), topology, 50)).toThrow('it did not end within 50 ms');
  });

  it('returns no nodes after a banned call, even if its error was caught', () => {
    const initialFiles = () => {
      try {
        existsSync('settings.json');
      } catch {}
      return new Map<string, Uint8Array>();
    };
    const { nodes, contractViolations } = buildNodeLayout(
      systemOf(() => [{ ...server, initialFiles }, client]),
      topology,
    );
    expect(nodes).toEqual([]);
    expect(contractViolations).toEqual([
      expect.objectContaining({ check: 'banned', description: expect.stringMatching(/^calls fs\.existsSync\(\); /) }),
    ]);
  });
});

describe('SafeDiskReader', () => {
  const broken = new Proxy({} as DiskReader, {
    get: () => () => {
      throw new Error('torn');
    },
  });
  const slot = { log: 'l', epoch: 0, index: 1 };

  it('reports errors of the reader as contract violations, and answers that the disk is empty', () => {
    const contractViolations: ContractViolation[] = [];
    const reader = new SafeDiskReader(broken, (violation) => contractViolations.push(violation));
    reader.changed('f', 0, 0, new Uint8Array(1));
    reader.removed('f');
    const answers = [reader.head(), reader.holds(slot), reader.votersAt(slot), reader.slotOf('r', 't')];
    expect(answers).toEqual([undefined, false, [], undefined]);
    expect([...reader.contents()]).toEqual([]);
    expect(contractViolations).toHaveLength(7);
    expect(contractViolations[0]).toMatchObject({
      check: 'threw',
      description: 'throws Error: torn in its disk reader',
    });
  });
});

describe('checkNodeNames', () => {
  const layout = buildNodeLayout(
    systemOf(() => [server, client]),
    topology,
  );
  const faulty = (fault: FaultRule) => () =>
    checkNodeNames({ ...scenarioWith({ kind: 'passed' }), faults: withIds([fault]) }, layout);
  const named = (...names: readonly string[]): Target => ({ kind: 'named', names });
  const waiting = (target: Target, of: Target): FaultRule => ({
    timing: { kind: 'after', event: { kind: 'synced', of }, nth: 1, times: 1, delayUs: { min: 0, max: 0 } },
    atLeast: undefined,
    verb: 'crash',
    target,
    restart: { min: 1, max: 1 },
  });

  it('checks the targets and triggers of faults', () => {
    expect(faulty(waiting(named('c1'), named('s1')))).not.toThrow();
    expect(faulty(waiting(named('s9'), named('s1')))).toThrow('there is no node "s9"; nodes are s1, c1');
    expect(faulty(waiting(named('c1'), named('s1', 's9')))).toThrow('there is no node "s9"; nodes are s1, c1');
  });
});

describe('checkCommands', () => {
  const given = (name: string, commands?: Protocol['commands']) => () => {
    const protocol = systemOf(() => [server, client], commands && { commands });
    const operation = { kind: 'command', name, arguments: {} } as const;
    const operations = [{ atUs: 1, node: 's1', operation }];
    checkCommands({ ...scenarioWith({ kind: 'passed' }), operations }, buildNodeLayout(protocol, topology), protocol);
  };

  it('rejects a command to a node of the wrong role', () => {
    expect(given('serve', { gateway: ['serve'] })).toThrow(
      's1 is a replica, but only a gateway accepts the command "serve"',
    );
    expect(given('serve', { gateway: ['serve'], replica: ['serve'] })).not.toThrow();
  });

  it('ignores commands that the protocol does not declare', () => {
    expect(given('serve')).not.toThrow();
    expect(given('serve', { gateway: ['move'] })).not.toThrow();
  });
});
