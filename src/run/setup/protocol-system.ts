/** Adapts a protocol to `SystemUnderTest`. */
import { itemAt } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import {
  type ContractViolation,
  InvalidTopologyError,
  type NodeSpec,
  type Protocol,
  roles,
  type Topology,
} from '../../contract/index.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import {
  type InstanceOptions,
  type ModuleLoader,
  type RunCost,
  runOutsideProcesses,
  type SourceFinder,
  type SystemUnderTest,
} from '../../simulator/index.ts';
import { callUserCodeOrThrow, SetupError, UserCodeError } from './layout.ts';
import { initialFilesExample } from './node-disks.ts';

/** The file that a protocol came from. */
export interface ProtocolOrigin {
  /** Evaluates the protocol's modules again, so that module-level variables do not carry state from run to run. */
  readonly reloadProtocol?: ModuleLoader<Protocol> | undefined;
  /** The calls of banned APIs, such as `fs.readFileSync`, that the protocol's module made while it was loaded. */
  readonly contractViolations?: readonly ContractViolation[];
  /** Undefined for a protocol that ships with tutti. */
  readonly newSourceFinder?: (() => SourceFinder) | undefined;
}

/** A protocol's run takes only milliseconds, and executes in the calling thread. Measured with the shipped protocols. */
const cost: RunCost = {
  timeoutMs: undefined,
  needsPlan: false,
  eventUs: 10,
  recordedEventUs: 40,
  nearEvents: 2_500,
  keepsTrace: false,
  startsThreads: false,
};

/** The capabilities that all protocols have. */
const traits = {
  cost,
  showsStates: true,
  hasReadableStorage: true,
  probeText: 'still there?',
  advice: { onNoOutput: 'a protocol prints with host.observe.printed(text)' },
  endsRunAt: () => false,
  isCrash: () => false,
} satisfies Partial<SystemUnderTest>;

/** The CPU time limit for instantiating a protocol. */
const timeLimitMs = 10_000;

/**
 * Above this many nodes, processes do not get their own copy of the protocol's code (`isolateProcesses`). The cost is
 * quadratic, because each process builds the whole node list again when it boots.
 */
const maxIsolatedNodes = 64;

export function protocolSystem(protocol: Protocol, module: ProtocolOrigin = {}): SystemUnderTest {
  const { reloadProtocol, contractViolations = [] } = module;
  const adapt = (instance: Protocol, instanceForProcess?: () => Protocol): SystemUnderTest => ({
    ...instance,
    ...traits,
    sometimes: instance.sometimes ?? [],
    quiescence: instance.neverQuiescent === true ? undefined : instance,
    violationsAtLoad: contractViolations,
    isUncompiled: reloadProtocol === undefined && contractViolations.length === 0,
    hasSources: module.newSourceFinder !== undefined,
    instantiate,
    layout(topology) {
      const nodes = checkedNodes(instance.layout(topology));
      checkTiers(nodes, topology, instance);
      const isIsolated = instanceForProcess !== undefined && nodes.length <= maxIsolatedNodes;
      return {
        nodes: isIsolated ? isolated(nodes, instanceForProcess, topology) : nodes,
        newDiskReader: (id) => instance.diskReader?.(itemAt(nodes, id - 1)),
      };
    },
  });

  function instantiate({ seed = '', mutant, isolateProcesses, recordsSources }: InstanceOptions): SystemUnderTest {
    if (mutant !== undefined && protocol.mutants?.[mutant] === undefined) {
      throw new Error(`${protocol.name} has no mutant "${mutant}"`);
    }
    const evaluate = reloadProtocol?.(seed);
    const create = () => {
      const fresh = evaluate?.() ?? protocol;
      return mutant === undefined ? fresh : (fresh.mutants?.[mutant]?.apply(fresh) ?? fresh);
    };
    const runsUserCode = mutant !== undefined || reloadProtocol !== undefined;
    try {
      const instance = runsUserCode ? callUserCodeOrThrow(create, timeLimitMs) : protocol;
      const system = adapt(instance, isolateProcesses ? create : undefined);
      return recordsSources ? { ...system, sources: module.newSourceFinder?.() } : system;
    } catch (error) {
      if (!(error instanceof UserCodeError)) throw error;
      const what = mutant === undefined ? ' cannot be evaluated again' : `'s mutant "${mutant}" cannot be made`;
      throw SetupError.of(`${protocol.name}${what}`, error);
    }
  }

  return adapt(protocol);
}

/**
 * Validates the nodes that a protocol's `layout()` returned, because protocols written in JavaScript are not
 * type-checked.
 */
function checkedNodes(nodes: readonly NodeSpec[]): readonly NodeSpec[] {
  if (!Array.isArray(nodes))
    throw new SetupError(`returns ${String(nodes)} from layout(), but must return a list of nodes`);
  let clients = 0;
  for (const node of nodes) {
    if (typeof node?.name !== 'string' || !/^[A-Za-z][A-Za-z0-9-]*$/.test(node.name)) {
      throw new SetupError(
        `has the invalid node name ${JSON.stringify(node?.name)}; use letters, digits and "-", and start with a letter`,
      );
    }
    if (!roles.includes(node.role)) {
      throw new SetupError(
        `gives ${node.name} the role ${JSON.stringify(node.role)}; roles are client, gateway, replica and server`,
      );
    }
    if (typeof node.boot !== 'function') throw new SetupError(`gives ${node.name} no boot function`);
    if (node.initialFiles !== undefined && typeof node.initialFiles !== 'function')
      throw new SetupError(`gives ${node.name} \`initialFiles\` that is no function; ${initialFilesExample}`);
    if (node.role === 'client' && (node.tier !== undefined || node.isReliable))
      throw new SetupError(`gives the client ${node.name} \`tier\` or \`isReliable\`, which only servers can have`);
    if (node.role === 'client' && node.name !== `c${++clients}`)
      throw new SetupError(`calls client ${clients} "${node.name}"; it must be "c${clients}"`);
  }
  return nodes;
}

/** Checks that the layout agrees with the declarations of tiers and their commands. */
function checkTiers(nodes: readonly NodeSpec[], { tiers }: Topology, { commands = {} }: Protocol): void {
  const names = Object.keys(tiers).sort();
  for (const { name, role, tier } of nodes) {
    const isAloneInTier = name === tier && tiers[tier] === 1;
    if (names.includes(name) && !isAloneInTier)
      throw new InvalidTopologyError(`"${name}" names both a node and a tier; call the node ${name}-1`);
    if (tier === undefined) continue;
    if (!names.includes(tier))
      throw new SetupError(
        `gives ${name} the unknown tier "${tier}"${didYouMean(tier, names)}; declare it in \`tiers\``,
      );
    if (commands[role]?.length && !nodes.some((node) => groupOf(node) === role))
      throw new SetupError(`has commands for the role ${role}, but ${name} has a tier; list them under "${tier}"`);
  }
  for (const name of names) {
    const count = nodes.filter(({ tier }) => tier === name).length;
    if (count === tiers[name]) continue;
    throw new InvalidTopologyError(
      `topology.tiers.${name} is ${tiers[name]}, but layout() gives \`tier: '${name}'\` to ${count} of its nodes`,
    );
  }
}

/** Each process evaluates the protocol's modules and layout again when it boots. */
function isolated(nodes: readonly NodeSpec[], newInstance: () => Protocol, topology: Topology): readonly NodeSpec[] {
  return nodes.map((node, index) => ({
    ...node,
    boot: (host) => {
      const instance = runOutsideProcesses(newInstance);
      const ownNode = runOutsideProcesses(() => instance.layout(topology))[index];
      if (ownNode?.name !== node.name)
        throw new Error(
          `layout() returned different nodes when it was called again: ${ownNode?.name} instead of ${node.name}`,
        );
      return ownNode.boot(host);
    },
  }));
}
