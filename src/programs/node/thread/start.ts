/**
 * The entry of the worker thread of a simulated Node process. It runs the bundle that `npm run build` makes of this
 * folder. Node's own loaders would take longer, and would load parts of Node before their bindings are replaced.
 */
import type { ThreadData } from '../threads.ts';

const { constructor: BuiltinModule } = module.require('internal/modules/helpers').loadBuiltinModule('timers');
const builtin = (id: string) => BuiltinModule.map.get(id.replace('node:', '')).compileForInternalLoader();

const { workerData } = builtin('worker_threads');
const { filename, source, code }: ThreadData = workerData;
const script = new (builtin('vm').Script)(source, { filename, cachedData: code?.bytes });
Object.assign(workerData, { BuiltinModule, script });
script.runInThisContext()(builtin, import.meta.dirname);
