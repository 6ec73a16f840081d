/**
 * Evaluates modules of Node's `lib` with a `require` and an `internalBinding` of our choice. Node passes both to each
 * of its modules as parameters (`BuiltinModule` in `lib/internal/bootstrap/realm.js`).
 */
import { BuiltinModule, binding, internal, type NodeInternal } from './system.ts';

export interface BuiltinScope {
  require(id: string): NodeInternal;
  binding(name: string): NodeInternal;
}

const { compileFunction } = binding('builtins');

/** The program sees `linux` instead. */
export const realPlatform = process.platform;

/** Sets `process.platform`, and returns its previous value. */
export function switchPlatform(platform: string): string {
  const previous = process.platform;
  if (platform !== previous) Object.defineProperty(process, 'platform', { value: platform });
  return previous;
}

/** Node's private copies of the globals. Modules that load later see what is replaced here. */
export const primordials: NodeInternal = Object.create(internal('internal/test/binding').primordials);

/** The number of Node's modules whose evaluation has begun and not ended. */
export let loadingCount = 0;

/** Evaluates a `BuiltinModule` unless it has loaded. Returns its exports. */
export function loadBuiltin(module: NodeInternal, scope: BuiltinScope): NodeInternal {
  if (module.loaded || module.loading) return module.exports;
  module.loading = true;
  loadingCount++;
  // The importer may be the package of an addon, which sees the real platform.
  const platform = switchPlatform('linux');
  try {
    compileFunction(module.id)(module.exports, scope.require, module, process, scope.binding, primordials);
    module.loaded = true;
  } finally {
    module.loading = false;
    loadingCount--;
    switchPlatform(platform);
  }
  return module.exports;
}

/** The next use of the module evaluates it again, in this scope. Earlier users keep the old instance. */
export function resetBuiltin(id: string, scope: BuiltinScope): void {
  const module = new BuiltinModule(id);
  module.compileForInternalLoader = () => loadBuiltin(module, scope);
  BuiltinModule.map.set(id, module);
}
