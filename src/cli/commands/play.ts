/** `tutti play`: writes a page in which the user injects faults into a protocol by hand. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { withInputErrors } from '../../api/inputs.ts';
import { writeAtomically } from '../../base/files/write.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { baseRunOf, requireProtocol } from '../../report/play/base-run.ts';
import { playPageOf } from '../../report/play/page.ts';
import type { MenuEntry } from '../../report/play/scene.ts';
import { prepareStarter, shippedSetups, starterSetupOf } from '../../report/play/starters.ts';
import { withAdviceOnSize } from '../../report/play/too-large.ts';
import { InputError } from '../../scenario/errors.ts';
import { registry } from '../../search/load/built-in-protocols.ts';
import { caseOfSeed } from '../../search/load/generated.ts';
import { isProtocolModule } from '../../search/load/own-protocol.ts';
import { isProtocolFile, type PreparedScenario } from '../../search/load/prepare.ts';
import { compileProtocol } from '../../search/load/protocol-modules.ts';
import { parseScenarioAndSeed, prepareSeed, scenarioRunSyntax } from '../inputs.ts';
import { openRun } from '../open-run.ts';
import { defineCommand, mutantOption, type OptionValues, protocolOption, setOption } from '../options.ts';
import { inputFilesOf, requireDistinctFiles } from '../pictures.ts';
import type { Terminal } from '../terminal.ts';

const defaultPage = 'play.html';

const playOptions = {
  html: { value: 'file', help: `the web page to write (default: ${defaultPage})` },
  protocol: protocolOption,
  mutant: mutantOption,
  set: setOption,
} as const;

type PlayRequest = OptionValues<typeof playOptions>;

export const playCommand = defineCommand({
  arguments: [
    {
      syntax: '[file]',
      help: `a protocol, a failure file, a saved run, or ${scenarioRunSyntax} (default: the protocols that come with tutti)`,
    },
  ],
  options: playOptions,
  example: 'tutti play ./my-protocol.ts',
  details: `The page is one file that works offline. It contains the simulator and the protocol's code.
Its Save button downloads a file for tutti replay. Programs cannot run in a browser.`,
  action: writePage,
});

function writePage(file: string | undefined, request: PlayRequest, terminal: Terminal): ExitCode {
  const { html: out = defaultPage } = request;
  if (!/\.html?$/.test(out))
    throw InputError.of('--html', `${out} is not an HTML file`, 'give a name that ends in .html');
  const given = file ?? request.protocol;
  const { prepared, setups } = withAdviceOnSize((set) =>
    open(given, { ...request, set: [...(request.set ?? []), ...set] }),
  );
  requireDistinctFiles([['html', out]], prepared ? inputFilesOf(prepared) : []);
  const { protocolSpecifier = '' } = prepared ?? {};
  const modules = isProtocolFile(protocolSpecifier) ? compileProtocol(protocolSpecifier) : [];
  writeAtomically(out, [playPageOf(setups, modules)]);
  const code = modules.length > 0 ? `${protocolSpecifier} and of its imports` : "tutti's protocols";
  terminal.print(`wrote ${out}; open ${pathToFileURL(resolve(out)).href}`);
  terminal.print(
    `The page works offline. It contains the code of ${code}, so anyone with the file can read that code.`,
  );
  return ExitCode.ok;
}

interface Opened {
  /** Undefined for the protocols that come with tutti. */
  readonly prepared?: PreparedScenario;
  readonly setups: readonly MenuEntry[];
}

function open(given: string | undefined, request: PlayRequest): Opened {
  if (given === undefined) {
    rejectMutant(request, 'a mutant belongs to one protocol', 'name a scenario or a protocol');
    return { setups: shippedSetups(request.set) };
  }
  if (registry.has(given) || isProtocolModule(given)) {
    const prepared = prepareStarter(request.protocol ?? given, request.set, request.mutant);
    return { prepared, setups: [withInputErrors(prepared, () => starterSetupOf(prepared))] };
  }
  const ofScenario = parseScenarioAndSeed(given);
  if (ofScenario === undefined || ofScenario.mutant !== undefined)
    rejectMutant(request, `${given} already decides the mutant`, 'leave the option out');
  const { prepared, options, withErrors } = ofScenario ? openSeed(given, request) : openRun(given, request);
  requireProtocol(prepared);
  const { name, summary } = prepared.scenario;
  return { prepared, setups: [{ name, summary, runs: [withErrors(() => baseRunOf(prepared, options.case))] }] };
}

function rejectMutant({ mutant }: PlayRequest, problem: string, remedy: string): void {
  if (mutant !== undefined) throw InputError.of('--mutant', problem, remedy);
}

/**
 * Opens the run that an argument `SCENARIO:SEED` names. `openRun` is not used, because for a scenario with programs
 * and `chaos`, it would start the programs before `requireProtocol` can reject them.
 */
function openSeed(given: string, request: PlayRequest) {
  const { prepared, seed } = prepareSeed(given, request);
  requireProtocol(prepared);
  const withErrors = <Value>(action: () => Value) => withInputErrors(prepared, action);
  return { prepared, withErrors, options: { case: withErrors(() => caseOfSeed(prepared, seed)) } };
}
