/** Evaluates the modules of a user's protocol. Each is a script of its own, so that an error names its file and line. */
import { itemAt } from '../../../base/lists.ts';
import * as bytes from '../../../contract/bytes/index.ts';
import * as contract from '../../../contract/index.ts';
import type { ProtocolModule } from '../../../search/load/protocol-modules.ts';

interface Module {
  readonly exports: { readonly default?: unknown };
}

type ModuleFunction = (exports: object, require: (name: string) => unknown, module: Module) => void;

declare const self: { readonly tuttiModule: ModuleFunction; importScripts(url: string): void };

/** Returns a function that loads the protocol. Each call evaluates all modules again, which resets their variables. */
export function protocolLoaderOf(modules: readonly ProtocolModule[]): () => contract.Protocol {
  const functions = modules.map(functionOf);
  return () => {
    const evaluated = new Map<number, Module>();
    const evaluate = (index: number): Module => {
      const { path, imports } = itemAt(modules, index);
      const module = { exports: {} };
      evaluated.set(index, module);
      const require = (name: string) => {
        if (name === 'tutti/contract') return contract;
        if (name === 'tutti/bytes') return bytes;
        const imported = new Map(imports).get(name);
        if (imported === undefined) throw new Error(`${path} imports ${name}, which a browser lacks`);
        return (evaluated.get(imported) ?? evaluate(imported)).exports;
      };
      itemAt(functions, index).call(module.exports, module.exports, require, module);
      return module;
    };
    const { exports } = evaluate(0);
    // The cast is safe, because `tutti play` validated the protocol when it wrote the page.
    return (exports.default ?? exports) as contract.Protocol;
  };
}

function functionOf({ path, code }: ProtocolModule): ModuleFunction {
  const script = `self.tuttiModule = function (exports, require, module) { ${code}\n};\n//# sourceURL=file:///${encodeURI(path)}`;
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  self.importScripts(url);
  URL.revokeObjectURL(url);
  return self.tuttiModule;
}
