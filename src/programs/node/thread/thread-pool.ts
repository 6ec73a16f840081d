/**
 * Computations that Node and V8 run on other threads: compression, cryptography, WebAssembly. The real code computes
 * the result while virtual time is paused. The program gets it after a seeded delay.
 */
import { defined } from '../../../base/assert.ts';
import { beginRealWork, queueWork } from './event-loop.ts';
import { beforeBindingUse, beforeBuiltinLoads, binding, type NodeInternal, replace } from './system.ts';

type Callback = (...results: NodeInternal[]) => void;

export function installThreadPool(): void {
  beforeBuiltinLoads('zlib', () => {
    for (const handle of Object.values<NodeInternal>(binding('zlib'))) {
      if (handle.prototype?.writeSync !== undefined) replaceCompression(handle.prototype);
    }
  });
  beforeBindingUse('crypto', replaceCryptoJobs);
  replaceWebAssembly();
}

/** Returns the callback for work that has begun on a real thread. `done` gets its results after a seeded delay. */
export function afterRealWork(name: string, done: Callback, extraUs = 0): Callback {
  const finish = beginRealWork();
  let results: unknown[] = [];
  queueWork(name, () => done(...results), extraUs);
  return (...args) => {
    results = args;
    finish();
  };
}

/** Like `afterRealWork`, for a promise. */
export function afterRealPromise(name: string, real: Promise<unknown>, extraUs = 0): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const done = afterRealWork(name, (settle, value) => settle(value), extraUs);
    real.then(
      (value) => done(resolve, value),
      (error) => done(reject, error),
    );
  });
}

/** Follows CompressionStream of node_zlib.cc: a failed write calls only `onerror`, and a close waits for the write. */
function replaceCompression(prototype: NodeInternal): void {
  const { init, writeSync, close } = prototype;
  const states = new WeakMap<object, { onWritten: Callback; isWriting: boolean; isClosePending: boolean }>();
  const tryWrite = (handle: NodeInternal, args: unknown[]) => {
    const { onerror } = handle;
    let failure: unknown[] | undefined;
    handle.onerror = (...details: unknown[]) => (failure = details);
    writeSync.apply(handle, args);
    handle.onerror = onerror;
    return failure;
  };
  replace(prototype, {
    init(...args: NodeInternal[]) {
      const onWritten = args.find((each) => typeof each === 'function');
      states.set(this, { onWritten, isWriting: false, isClosePending: false });
      return init.apply(this, args);
    },
    write(this: NodeInternal, ...args: unknown[]) {
      const state = defined(states.get(this), 'the state of a zlib stream');
      state.isWriting = true;
      queueWork('zlib', () => {
        const failure = tryWrite(this, args);
        state.isWriting = false;
        if (state.isClosePending) close.call(this);
        if (failure === undefined) state.onWritten.call(this);
        else this.onerror(...failure);
      });
    },
    close() {
      const state = states.get(this);
      if (state?.isWriting) state.isClosePending = true;
      else close.call(this);
    },
  });
}

/** Password hashes are slow on purpose. Rough microseconds on a current processor, from the arguments of the job. */
const jobCosts: Readonly<Record<string, (args: NodeInternal[]) => number>> = {
  Argon2Job: ([, , , , , memoryKib, passes]) => (memoryKib * passes) / 2,
  PBKDF2Job: ([, , , iterations]) => iterations / 4,
  ScryptJob: ([, , , cost, blockSize, parallelization]) => (cost * blockSize * parallelization) / 4,
};

function replaceCryptoJobs(): void {
  const crypto = binding('crypto');
  const costsUs = new WeakMap<object, number>();
  for (const name of Object.keys(crypto).filter((each) => each.endsWith('Job'))) {
    const { run } = crypto[name].prototype;
    // A job is synchronous, calls `ondone`, or returns a promise (Web Crypto).
    crypto[name].prototype.run = function (this: NodeInternal) {
      const result = run.call(this);
      if (this.ondone !== undefined) this.ondone = afterRealWork('crypto', this.ondone.bind(this), costsUs.get(this));
      return result instanceof Promise ? afterRealPromise('crypto', result, costsUs.get(this)) : result;
    };
  }
  for (const [name, costUs] of Object.entries(jobCosts)) {
    // Node has no Argon2 if it is built with an older OpenSSL.
    if (crypto[name] === undefined) continue;
    crypto[name] = new Proxy(crypto[name], {
      construct(Job, args) {
        const job = new Job(...args);
        costsUs.set(job, Math.floor(costUs(args)));
        return job;
      },
    });
  }
}

function replaceWebAssembly(): void {
  const webAssembly: NodeInternal = Reflect.get(globalThis, 'WebAssembly');
  const { Module, Instance } = webAssembly;
  const delay = () => new Promise<void>((resolve) => queueWork('wasm', resolve));
  const compile = async (...args: unknown[]) => {
    try {
      return new Module(...args);
    } finally {
      await delay();
    }
  };
  const instantiate = async (source: unknown, imports: unknown, options?: unknown) => {
    if (source instanceof Module) return new Instance(source, imports);
    const module = await compile(source, options);
    return { module, instance: new Instance(module, imports) };
  };
  const bytesOf = async (response: Response | Promise<Response>) => (await response).arrayBuffer();
  replace(webAssembly, {
    compile,
    instantiate,
    compileStreaming: async (response: Response) => compile(await bytesOf(response)),
    instantiateStreaming: async (response: Response, imports: unknown) => instantiate(await bytesOf(response), imports),
  });
}
