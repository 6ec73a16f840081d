/**
 * Generates the cases of a scenario with the key `chaos`: random runs, and for programs a test plan. Planning has two
 * stages: a first run measures the system (its links, timers and costs), and the full plan is built from that profile.
 */

import { defined } from '../../base/assert.ts';
import { groupOf } from '../../contract/groups.ts';
import { buildNodeLayout, SetupError, scenarioOfRun, shortRunName, topologyOf } from '../../run/index.ts';
import { randomFaultRates } from '../../scenario/fault-catalogue.ts';
import { type Case, classesOf, faultsOf, nameOfFault, type Scenario, withOnlyFaults } from '../../scenario/index.ts';
import { RandomStream } from '../../simulator/random/index.ts';
import { CaseBuilder } from './case-builder.ts';
import { withDrawn } from './drawn.ts';
import { clients } from './generators/subjects.ts';
import type { ProfiledSystem } from './generators/system.ts';
import type { ChaosInput } from './input.ts';
import { isDeclaredPeer, profiledNodesOf } from './measure-profile.ts';
import { withCommandsOfModel } from './model.ts';
import { Plan } from './plan.ts';
import { guessProfile, type Profile } from './profile.ts';
import { drawWorld } from './protocols/drawn-world.ts';
import { parseLargeSeed, type Rung } from './protocols/large-sizes.ts';
import { EndOfLadder, largeWorld } from './protocols/large-worlds.ts';
import { worldOfSeed } from './protocols/seeds.ts';
import { smallWorld } from './protocols/small-worlds.ts';
import { drawProgramRun } from './random-run.ts';
import type { Sender } from './script.ts';
import { smallCaseOf } from './small-topology.ts';

export class Chaos {
  readonly #input: ChaosInput;
  #smallScenario: Scenario | undefined;
  readonly #builders = new WeakMap<Profile, CaseBuilder>();

  constructor(input: ChaosInput) {
    this.#input = withCommandsOfModel(input);
  }

  /** The user's scenario with the small topology that the test plan's first run uses. */
  get #scenario(): Scenario {
    const input = this.#input;
    this.#smallScenario ??= scenarioOfRun({ system: input, case: smallCaseOf(input) });
    return this.#smallScenario;
  }

  /**
   * Returns a test plan that contains only profiling runs. Its first run measures the system profile. The plan assumes
   * that every client can send messages, unless the profile of an `earlier` run shows which clients can.
   *
   * @throws SetupError if the scenario does not fit its programs, or its limits allow no test.
   */
  firstPlan(earlier?: Profile): Plan {
    const plan = this.plan(this.#guess(earlier), []);
    if (plan.entries.length === 0)
      throw new SetupError('these limits are too small for any test that `chaos` generates', ['limits']);
    return plan;
  }

  /**
   * Returns the case that checks a setup: a few clients send one after the other, and a fresh client reads the history.
   * It needs no profile, because a run drops the messages of a client that cannot send.
   *
   * @throws SetupError if the scenario does not fit its programs.
   */
  shortRun(seed: string): Case {
    const builder = this.#builderOf(this.#guess());
    const { talkers } = builder.system;
    const script = builder.newScript();
    for (const sender of [...talkers, ...talkers]) script.talk([sender]);
    const given = builder.caseOf([{ name: shortRunName, script }]);
    const finalReads = { ...given.finalReads, crash: this.#input.scenario.finalReads.crash };
    // A few messages need not meet a random fault or a rare branch.
    const optional = randomFaultRates(this.#input.scenario).flatMap(([name, ppm]) => (ppm === 0 ? [] : name));
    return withDrawn(this.#input, { ...given, seed, finalReads, sometimes: [], atLeast: {} }, { optional });
  }

  /**
   * The test plan's first run has to guess which clients send messages and which clients faults should hit. Returns
   * true if the `measured` system profile contradicts that guess, in which case the first run must be repeated.
   */
  hasGuessedWrong(measured: Profile): boolean {
    const guessed = this.#builderOf(this.#guess()).system;
    const real = this.#builderOf(measured).system;
    const subjectsOf = (system: ProfiledSystem) =>
      clients(system)
        .flatMap(({ nodes }) => nodes)
        .join();
    const hasSent = ({ client, room }: Sender) =>
      guessed.senders.some((each) => each.client === client && each.room === room);
    return subjectsOf(guessed) !== subjectsOf(real) || !real.oneSender.every(hasSent);
  }

  #guess(earlier?: Profile): Profile {
    const { code } = this.#input;
    const layout = buildNodeLayout(code, topologyOf(this.#scenario, code));
    const isProfiled = profiledNodesOf(this.#scenario);
    const nodes = layout.nodes
      .filter((spec, index) => isProfiled(spec) && !layout.finalReaders.includes(index + 1))
      .map((spec) => ({
        name: spec.name,
        program: groupOf(spec),
        isClient: spec.role === 'client',
        isPeer: isDeclaredPeer(spec),
        isReliable: spec.isReliable ?? false,
      }));
    const guess = guessProfile(nodes);
    // Clear `takesAnyRoom`, so that the test plan's first run keeps the scenario's rooms. A separate run tests whether
    // the service supports several rooms.
    const known = earlier?.nodes.map((node) => ({ ...node, takesAnyRoom: false }));
    return { ...guess, nodes: known ?? guess.nodes };
  }

  #builderOf(profile: Profile): CaseBuilder {
    return this.#builders.getOrInsertComputed(profile, () => new CaseBuilder(this.#input, this.#scenario, profile));
  }

  /** Builds the test plan. If `selection` is given, the profiling runs are followed only by the tests that it names. */
  plan(profile: Profile, selection?: readonly string[]): Plan {
    return new Plan(this.#builderOf(profile), selection);
  }

  /**
   * Draws the case of a seed. Only a system with a test plan needs `profile`, because a drawn world is profiled
   * separately.
   *
   * @throws SetupError if the scenario does not fit its protocol.
   */
  randomRun(seed: string, profile: Profile | undefined): Case {
    const input = this.#input;
    const optional = randomFaultRates(input.scenario).flatMap(([name, ppm]) => (ppm === 0 ? name : []));
    return { ...withDrawn(input, this.#draw(seed, profile), { optional }), seed };
  }

  /**
   * Returns the large world `given` at other counts. It keeps its seed, its claims, its environment and its faults.
   * Undefined for any other case, for a script of another version of tutti, or if the scenario does not allow those counts.
   */
  resized(given: Case, rung: Rung): Case | undefined {
    const seed = parseLargeSeed(given.seed ?? '');
    if (seed === undefined || given.tests.length === 0) return undefined;
    try {
      const world = largeWorld(this.#input, seed, rung);
      const { topology, tests, lastMessageNumber, deadlines, heal, limits } = world;
      const names = new Set(faultsOf(given).map(nameOfFault));
      const whole = { ...given, topology, tests, lastMessageNumber, deadlines, heal, limits };
      const resized = withOnlyFaults(whole, (name) => names.has(name));
      return faultsOf(resized).length === names.size ? resized : undefined;
    } catch (error) {
      if (error instanceof EndOfLadder) return undefined;
      throw error;
    }
  }

  #draw(seed: string, profile: Profile | undefined): Case {
    const input = this.#input;
    const { scenario, code } = input;
    if (code.cost.needsPlan) return drawProgramRun(this.#builderOf(defined(profile, 'the profile')), seed);
    const large = parseLargeSeed(seed);
    if (large !== undefined) return largeWorld(input, large);
    const world = worldOfSeed(seed, code, classesOf(scenario));
    const random = RandomStream.ofSeed(seed);
    return 'classes' in world ? drawWorld(random, input, world) : smallWorld(random, input, world.smallRun);
  }
}
