/**
 * Each source of nondeterminism outside the simulated files, network and clocks is made constant, seeded, refused, or
 * reported in a warning.
 */

import { primordials, resetBuiltin } from '../builtins.ts';
import { replaceDate } from '../clocks.ts';
import { beforeEachWaitForEvent, binding, internal, type NodeInternal, replace, simulatorOneWay } from '../system.ts';
import { installAddons } from './addons.ts';
import { restrictModules } from './allow-list.ts';
import { fixLocale, fixTimeZone } from './locale.ts';
import { installPublicKeyCrypto } from './public-key/index.ts';
import { installRandomness, seedMath } from './random.ts';
import { hideGarbageCollection, installResources } from './resources.ts';
import { installStacks } from './stacks.ts';
import { warnOnUse } from './warnings.ts';

export function installIsolation(): void {
  watchTimeZone();
  installRandomness();
  installPublicKeyCrypto();
  installResources();
  installAddons();
  installStacks();
  isolateGlobals(globalThis);
  replace(binding('config'), { getDefaultLocale: () => 'en-US' });
  replace(primordials, {
    MathRandom: Math.random,
    WeakRef,
    SafeWeakRef: WeakRef,
    SafeFinalizationRegistry: FinalizationRegistry,
  });
  isolateContexts();
  restrictModules();
}

/** A program may set `TZ` at any time. */
function watchTimeZone(): void {
  const { env } = process;
  let checked = 'UTC';
  const check = () => {
    const { TZ = 'UTC' } = env;
    if (TZ === checked) return;
    checked = TZ;
    if (!/^(?:Etc\/)?(?:UTC|GMT)$/.test(TZ))
      simulatorOneWay.process.warn(`has TZ=${TZ}, but every simulated machine uses UTC`);
  };
  check();
  beforeEachWaitForEvent(check);
}

function isolateGlobals(global: typeof globalThis): void {
  seedMath(global);
  fixTimeZone(global);
  fixLocale(global);
  hideGarbageCollection(global);
}

const changedGlobals = [
  'Date',
  'WeakRef',
  'FinalizationRegistry',
  'Math',
  'Intl',
  'Temporal',
  'Number',
  'BigInt',
  'String',
];

/** Each context of `vm` has its own globals. The loaded `vm` holds the original `makeContext`, so it is reloaded. */
function isolateContexts(): void {
  const contextify = binding('contextify');
  const { makeContext } = contextify;
  contextify.makeContext = (sandbox: object | symbol, ...options: unknown[]) => {
    const context = makeContext(sandbox, ...options);
    isolateContext(internal('vm').runInContext('this', context), typeof sandbox === 'object' ? sandbox : {});
    return context;
  };
  const warning = 'runs a script of `vm` with a `timeout`, which counts wall time; leave the timeout out in tests';
  warnOnUse(contextify.ContextifyScript.prototype, ['runInContext'], warning, ([, timeoutMs]) => timeoutMs > 0);
  resetBuiltin('vm', { require: internal, binding });
}

/**
 * Properties of the sandbox shadow the context's globals, so they are removed while the globals are replaced. Node
 * copies each replacement to the sandbox; the original properties then overwrite these copies.
 */
function isolateContext(global: NodeInternal, sandbox: object): void {
  const own = Object.getOwnPropertyDescriptors(sandbox);
  const unshadow = (name: string) => Reflect.deleteProperty(sandbox, name) && !(name in sandbox);
  if (Object.isExtensible(sandbox) && changedGlobals.every(unshadow)) {
    replaceDate(global);
    isolateGlobals(global);
  } else
    simulatorOneWay.process.warn(
      'makes a context of `vm` whose globals cannot be replaced, so it may read the real clock',
    );
  for (const name of changedGlobals) if (own[name] !== undefined) Reflect.defineProperty(sandbox, name, own[name]);
}
