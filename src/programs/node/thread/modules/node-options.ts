/** The options of `NODE_OPTIONS` that concern modules. */
import { processSpec, simulatorOneWay } from '../system.ts';

/** TypeScript loaders are skipped, because tutti compiles TypeScript itself. */
const compilers = /^(?:tsx|ts-node|tsconfig-paths|jiti|esbuild-register|@swc-node)(?:\/|$)/;

/** These options have no effect on the simulation. */
const harmless = /^--(?:max[-_]|trace-|enable-source-maps|no-warnings|no-deprecation|experimental-\w+-types)/;

export function readNodeOptions(): Readonly<Record<'require' | 'import' | 'conditions', string[]>> {
  const options = { require: [] as string[], import: [] as string[], conditions: [] as string[] };
  const lists: Record<string, string[]> = {
    '-r': options.require,
    '--require': options.require,
    '--import': options.import,
    '-C': options.conditions,
    '--conditions': options.conditions,
  };
  const given = (processSpec.env.NODE_OPTIONS ?? '').matchAll(/(-[\w-]+)(?:(?:=| +)(?:"([^"]*)"|([^-\s]\S*)))?/g);
  for (const [, name = '', quoted = '', value = quoted] of given) {
    if ((lists[name] !== options.conditions && compilers.test(value)) || harmless.test(name)) continue;
    if (lists[name] === undefined)
      simulatorOneWay.process.warn(`has ${name} in NODE_OPTIONS, which the simulator ignores`);
    else lists[name].push(value);
  }
  return options;
}
