/** Loads the modules of a user's protocol. Each is a script of its own, so that an error names its file and line. */
import { itemAt } from '../../../base/lists.ts';
import type { Protocol } from '../../../contract/index.ts';
import type { ProtocolModule } from '../../../search/load/protocol-modules.ts';
import { generatedCodeOf } from '../../../simulator/runtime/generated-code.ts';
import {
  type CompiledModule,
  type ModuleLoader,
  moduleLoaderOf,
  moduleParameters,
  providedModuleOf,
} from '../../../simulator/runtime/modules.ts';
import { registerGeneratedCode } from '../../../simulator/sandbox/stack-trace.ts';
import { nodeModuleOf } from './node-modules.ts';

declare const self: { readonly tuttiModule: CompiledModule['run']; importScripts(url: string): void };

export function protocolLoaderOf(modules: readonly ProtocolModule[]): ModuleLoader<Protocol> {
  const compiled = modules.map((module): CompiledModule => {
    const { name, isPackage } = module;
    const imports = new Map(module.imports);
    const resolve = (specifier: string) => {
      const index = imports.get(specifier);
      if (index === 'node') return { exportsOf: () => nodeModuleOf(specifier) };
      const dependency = index === undefined ? providedModuleOf(specifier) : itemAt(compiled, index);
      if (dependency !== undefined) return dependency;
      throw Object.assign(new Error(`Cannot find module '${specifier}'`), { code: 'MODULE_NOT_FOUND' });
    };
    return { name, path: `/${name}`, isPackage, run: functionOf(module), resolve };
  });
  const load = moduleLoaderOf(itemAt(compiled, 0));
  return (seed) => {
    const evaluate = load(seed);
    return () => {
      // `tutti play` has validated the protocol when it wrote the page.
      const exports = evaluate() as Protocol & { readonly default?: Protocol };
      return exports.default ?? exports;
    };
  };
}

function functionOf({ name, code, mappings, functions }: ProtocolModule): CompiledModule['run'] {
  const inCode = generatedCodeOf(mappings, () => functions);
  // The head of the function takes the first line.
  registerGeneratedCode(`/${name}`, {
    toSource: (line, column) => inCode.toSource(line - 1, column),
    functionAt: (line, column) => inCode.functionAt(line - 1, column),
  });
  const script = `self.tuttiModule = function (${moduleParameters}) {\n${code}\n};\n//# sourceURL=file:///${encodeURI(name)}`;
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  self.importScripts(url);
  URL.revokeObjectURL(url);
  return self.tuttiModule;
}
