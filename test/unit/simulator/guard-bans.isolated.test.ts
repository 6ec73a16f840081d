import asyncHooks from 'node:async_hooks';
import buffer from 'node:buffer';
import childProcess, { spawnSync } from 'node:child_process';
import crypto, { createECDH } from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import dnsPromises from 'node:dns/promises';
import fs, { readFileSync } from 'node:fs';
import fsPromises from 'node:fs/promises';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import os from 'node:os';
import perfHooks from 'node:perf_hooks';
import tls from 'node:tls';
import v8 from 'node:v8';
import workerThreads from 'node:worker_threads';
import { afterEach, describe, expect, it } from 'vitest';
import { installGlobals } from '../../../src/simulator/runtime/globals.ts';
import { BannedCall, guard, runGuarded } from '../../../src/simulator/sandbox/guard.ts';

installGlobals();

afterEach(() => {
  guard.isGuarding = false;
  guard.contractViolations.length = 0;
});

/** Under the guard, the global `process` is a simulated one. */
const realProcess = process;
const resolved = Promise.resolve(1);
const bytes = new Uint8Array(4);
const noon = new Date(1_700_000_000_000);
/** For functions that must not do their work here: without arguments they complain about that. */
const bare = (call: (...args: never[]) => unknown) => () => (call as () => unknown)();

/** Node's types do not know it. */
const { WebAssembly } = globalThis as never as {
  WebAssembly: { compile(bytes: Uint8Array): unknown };
};

/** Written down by hand, and not from the guard's own table. */
const banned: readonly (readonly [description: string, call: () => unknown])[] = [
  ['calls Date.prototype.getYear()', () => (noon as never as { getYear(): number }).getYear()],
  ['calls performance.mark()', () => performance.mark('x')],
  ['reads performance.nodeTiming', () => performance.nodeTiming],
  ['reads Event.prototype.timeStamp', () => new Event('x').timeStamp],
  ['reads Event.prototype.timeStamp', () => new (class extends Event {})('x').timeStamp],
  ['calls perf_hooks.monitorEventLoopDelay()', () => perfHooks.monitorEventLoopDelay()],
  ['calls process.memoryUsage()', () => realProcess.memoryUsage()],
  ['calls process.memoryUsage.rss()', () => realProcess.memoryUsage.rss()],
  ['calls process.cpuUsage()', () => realProcess.cpuUsage()],
  ['calls process.resourceUsage()', () => realProcess.resourceUsage()],
  ['calls process.constrainedMemory()', () => realProcess.constrainedMemory()],
  ['calls process.availableMemory()', () => realProcess.availableMemory()],
  ['calls process.getActiveResourcesInfo()', () => realProcess.getActiveResourcesInfo()],
  ['calls process.report.getReport()', () => realProcess.report?.getReport()],
  ['reads process.pid', () => realProcess.pid],
  ['reads process.ppid', () => realProcess.ppid],
  ['calls v8.getHeapStatistics()', () => v8.getHeapStatistics()],
  ['calls async_hooks.executionAsyncId()', () => asyncHooks.executionAsyncId()],
  ['calls async_hooks.AsyncResource.prototype.asyncId()', () => new asyncHooks.AsyncResource('x').asyncId()],
  ['calls process.exit()', () => process.exit()],
  ['calls crypto.subtle.digest()', () => globalThis.crypto.subtle.digest('SHA-256', bytes)],
  ['calls URL.createObjectURL()', () => URL.createObjectURL(new Blob([]))],
  ['calls crypto.generateKeyPairSync()', () => crypto.generateKeyPairSync('ed25519')],
  ['calls crypto.createECDH()', () => createECDH('prime256v1')],
  ['calls Promise.prototype.then()', () => resolved.then(() => 1)],
  ['calls Promise.prototype.catch()', () => resolved.catch(() => 1)],
  ['calls Promise.prototype.finally()', () => resolved.finally(() => 1)],
  ['calls WebAssembly.compile()', () => WebAssembly.compile(bytes)],
  ['calls Atomics.wait()', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 1)],
  ['calls Atomics.waitAsync()', () => Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 1)],
  ['calls Intl.DateTimeFormat()', () => Intl.DateTimeFormat()],
  ['calls fetch()', bare(fetch)],
  ['calls os.getPriority()', () => os.getPriority()],
  ['calls fs.readFileSync()', () => fs.readFileSync('package.json')],
  ['calls fs.readFileSync()', () => readFileSync('package.json')],
  ['calls fs.existsSync()', () => fs.existsSync('package.json')],
  ['calls fs.writeFile()', bare(fs.writeFile)],
  ['calls fs.realpathSync.native()', () => fs.realpathSync.native('.')],
  ['calls fs/promises.readFile()', () => fsPromises.readFile('package.json')],
  ['calls fs/promises.stat()', () => fs.promises.stat('package.json')],
  ['calls net.connect()', bare(net.connect)],
  ['calls new net.Socket()', () => new net.Socket().destroy()],
  ['calls dgram.createSocket()', bare(dgram.createSocket)],
  ['calls http.createServer()', () => http.createServer()],
  ['calls http.request()', () => http.request('nowhere')],
  ['calls https.get()', () => https.get('nowhere')],
  ['calls tls.connect()', bare(tls.connect)],
  ['calls dns.lookup()', bare(dns.lookup)],
  ['calls child_process.spawn()', bare(childProcess.spawn)],
  ['calls child_process.spawnSync()', bare(spawnSync)],
  ['calls new worker_threads.Worker()', () => Reflect.construct(workerThreads.Worker, [])],
  ['calls dns/promises.lookup()', bare(dnsPromises.lookup)],
  ['calls worker_threads.receiveMessageOnPort()', bare(workerThreads.receiveMessageOnPort)],
  ['calls Array.fromAsync()', () => Array.fromAsync([])],
];

describe('a watching guard', () => {
  it.each(banned)('%s', (description, call) => {
    expect(() => runGuarded(call)).toThrow(BannedCall);
    expect(guard.contractViolations).toEqual([
      {
        check: 'banned',
        description: expect.stringContaining(`${description}; `),
        origin: expect.objectContaining({ file: 'guard-bans.isolated.test.ts' }),
        where: expect.stringMatching(/^test\/unit\/simulator\/guard-bans\.isolated\.test\.ts:\d+:\d+$/),
      },
    ]);
  });

  it.each([
    ['MessageChannel', workerThreads, []],
    ['BroadcastChannel', workerThreads, ['x']],
    ['PerformanceMark', perfHooks, ['x']],
    ['PerformanceObserver', perfHooks, [() => undefined]],
    ['File', buffer, [[], 'x', { type: 'text/plain' }]],
  ] as const)('knows %s of the globals and of its module', (name, module, args) => {
    for (const owner of [globalThis, module]) {
      expect(() => runGuarded(() => Reflect.construct(Reflect.get(owner, name), args))).toThrow(BannedCall);
    }
    const description = expect.stringMatching(new RegExp(`^calls new (?:\\w+\\.)?${name}\\(\\); `));
    expect(guard.contractViolations.length).toBeGreaterThan(0);
    for (const violation of guard.contractViolations) expect(violation).toMatchObject({ description });
  });
});

describe('a guard that does not watch', () => {
  it.each(banned.filter(([description]) => description !== 'calls process.exit()'))(
    'changes nothing: %s',
    (_, call) => {
      let answer: unknown;
      try {
        answer = call();
      } catch (error) {
        // Some calls above complain about their arguments: Node's complaint, not the guard's.
        expect(error).not.toBeInstanceOf(BannedCall);
      }
      if (answer instanceof Promise) answer.catch(() => undefined);
      expect(guard.contractViolations).toEqual([]);
    },
  );
});
