/**
 * Prints, as JSON, the functions of Node's native bindings, and the sources of the modules that a worker thread loads
 * before its first line. Needs `--expose-internals`.
 */
const { isMainThread, Worker, parentPort } = require('node:worker_threads');

const workerBootstrap = /^internal\/bootstrap\/(?:node$|web\/|switches\/(?:is|does)_not_)/;

const ownFunctionsOf = (owner) =>
  Object.entries(Object.getOwnPropertyDescriptors(owner)).filter(
    ([name, { value }]) => typeof value === 'function' && name !== 'constructor',
  );

function inventory() {
  const preloadedIds = process.moduleLoadList.map((entry) => entry.split('NativeModule ')[1]).filter(Boolean);
  const { internalBinding } = require('internal/test/binding');
  const { natives } = internalBinding('builtins');
  // The list lacks the scripts that set up `process` and the globals.
  preloadedIds.push(...Object.keys(natives).filter((id) => workerBootstrap.test(id)));
  const allSources = Object.values(natives).join();
  const functions = {};
  for (const name of new Set(allSources.match(/(?<=internalBinding\(')\w+/g))) {
    try {
      functions[name] = ownFunctionsOf(internalBinding(name)).map(([name, { value, writable }]) => ({
        name,
        isReplaceable: writable,
        methods: ownFunctionsOf(value.prototype ?? {}).map(([method]) => method),
      }));
    } catch {
      // This build of Node lacks the binding, or hides it.
    }
  }
  return { functions, preloaded: Object.fromEntries(preloadedIds.map((id) => [id, natives[id]])) };
}

if (isMainThread) new Worker(__filename).on('message', (result) => console.log(JSON.stringify(result)));
else parentPort.postMessage(inventory());
