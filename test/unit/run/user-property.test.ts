import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Property, PropertyFactory } from '../../../src/contract/index.ts';
import { protocolSystem, SetupError } from '../../../src/run/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { run } from '../../support/run.ts';
import { optionsOf } from '../../support/run-options.ts';

const { scenario, protocol } = inlineScenario(
  'protocol: chat-server, topology: { clients: 2 }, workload: { broadcasts: 4 }',
);

/** A run of a correct protocol with one additional property. */
function runWith(given: Partial<PropertyFactory>): ReturnType<typeof run> {
  const factory: PropertyFactory = {
    name: 'mine',
    summary: 'what I want',
    checks: { wrong: 'nothing is wrong' },
    create: () => ({}),
    ...given,
  };
  return run(optionsOf(protocolSystem({ ...protocol, properties: [factory] }), scenario));
}

function withProperty(property: Property): ReturnType<typeof run> {
  return runWith({ create: () => property });
}

describe("a user's property", () => {
  it('does not change a run that it has no complaint about', () => {
    expect(runWith({}).verdict).toBe('passed');
  });

  it('can report violations, whether it is an object or a class', () => {
    const { verdict, findings } = runWith({
      create: (context) =>
        new (class implements Property {
          #heard = 0;
          delivered(): void {
            this.#heard++;
            if (this.#heard === 3) context.reportViolation('wrong', { description: 'that was the third', nodes: [] });
          }
        })(),
    });
    expect(verdict).toBe('failed');
    expect(findings).toMatchObject([{ property: 'mine', check: 'wrong', description: 'that was the third' }]);
  });

  it.each([
    ['throws', missing],
    ['calls what is banned', () => existsSync('settings.json') as never],
    ['gives no property', () => undefined as never],
  ])('causes a setup error if its creation %s', (_, create) => {
    expect(() => runWith({ create })).toThrow(SetupError);
    expect(() => runWith({ create })).toThrow(
      /^the property mine cannot be created: (?:it (?:throws|calls) |create\(\) returns )/,
    );
  });

  it('names the place where its creation failed', () => {
    let caught: unknown;
    try {
      runWith({ create: missing });
    } catch (error) {
      caught = error;
    }
    const where = expect.stringMatching(/^test\/unit\/run\/user-property\.test\.ts:\d+:\d+$/);
    expect(caught).toMatchObject({
      where,
      message: expect.stringMatching(/throws RangeError: nothing here \(test\/unit/),
    });
    expect(() => runWith({ skippedChecks: missing })).toThrow(
      'the property mine cannot be created: it throws RangeError',
    );
  });

  it.each([
    ['delivered', { delivered: missing }],
    ['healed', { healed: missing }],
    ['booted', { booted: missing }],
    ['pending', { pending: missing }],
    ['contractBroken', { contractBroken: missing, booted: missing }],
  ])(
    'that throws in %s breaks the contract, which is reported once and with its place',
    (method, property: Property) => {
      const { findings } = withProperty(property);
      expect(findings).toHaveLength(1);
      const heard = method === 'contractBroken' ? 'booted' : method;
      expect(findings[0]).toMatchObject({ property: 'contract', check: 'threw', nodes: [] });
      expect(findings[0]?.description).toMatch(
        new RegExp(`^the property mine throws RangeError: nothing here in ${heard} \\(test/unit/run/user-property`),
      );
    },
  );

  it('that reports an undeclared check breaks the contract', () => {
    const { findings } = runWith({
      create: (context) => ({ healed: () => context.reportViolation('else', { description: 'x', nodes: [] }) }),
    });
    expect(findings[0]?.description).toContain('reports the check "else", which it does not declare in healed');
  });
});

function missing(): never {
  throw new RangeError('nothing here');
}
