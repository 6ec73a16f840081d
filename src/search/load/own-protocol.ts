/**
 * Loads a user's own protocol in place of a built-in one. The scenario names its file, relative to the scenario's
 * folder: `protocol: ./my-protocol.ts`.
 */
import { basename } from 'node:path';
import { readSource, SourceDocument } from '../../scenario/source.ts';
import { type ChosenProtocol, isProtocolFile, protocolOfScenario, type ScenarioInput } from './prepare.ts';

export interface OwnProtocol {
  /** The scenario with the protocol's name in place of its file. */
  readonly input: ScenarioInput;
  /** The loaded protocol. Undefined if the scenario names no file. */
  readonly chosen: ChosenProtocol | undefined;
}

/** The protocol file that the scenario names, and its position in the text. Undefined if it names none. */
function findOwnProtocol({ file, text }: ScenarioInput) {
  const source = readSource(text, file);
  if (!(source instanceof SourceDocument)) return undefined;
  const node = source.nodeAt(['protocol']);
  const name: unknown = node?.toJSON();
  if (typeof name !== 'string' || !isProtocolFile(name)) return undefined;
  const [from = 0, to = 0] = node?.range ?? [];
  return { name, from, to, location: source.locationOf(['protocol']) };
}

/**
 * Returns the scenario text for a file. If the file is a protocol module instead of a scenario, returns a scenario that
 * tests this protocol with `chaos: everything`.
 */
export function scenarioTextOf(file: string, content: string): string {
  if (!isProtocolModule(file)) return content;
  return `protocol: ${JSON.stringify(`./${basename(file)}`)}\nchaos: everything\n`;
}

/** Whether a file that is given in place of a scenario is a protocol. */
export function isProtocolModule(file: string): boolean {
  return /\.m?[jt]s$/.test(file);
}

/** Loads the protocol file that the scenario names, if any. @throws InputError if it cannot be loaded. */
export function loadOwnProtocol(input: ScenarioInput): OwnProtocol {
  const own = findOwnProtocol(input);
  if (own === undefined) return { input, chosen: undefined };
  const { name, from, to, location } = own;
  const chosen = protocolOfScenario(input.file, name, location, input.check);
  const text = input.text.slice(0, from) + chosen.protocol.name + input.text.slice(to);
  return { input: { ...input, text, ownProtocol: chosen.protocolSpecifier }, chosen };
}
