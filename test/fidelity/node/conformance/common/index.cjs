/**
 * Stands in for `test/common` of Node, which needs internals and child processes. At the exit it prints `@@PASS` if the
 * exit code is 0 and every function was called as often as the test demands.
 */
'use strict';
const assert = require('node:assert');
const net = require('node:net');
const { inspect, types } = require('node:util');

const write = process.stdout.write.bind(process.stdout);
const expectations = [];
const warnings = new Map();
const noop = () => undefined;
const callSite = () => /test-[^/]*js:\d+/.exec(new Error().stack)?.[0];

process.on('exit', (code) => {
  const unmet = expectations.find(({ calls, least, most }) => calls < least || calls > most);
  if (code !== 0) return;
  write(unmet ? `\n@@FAIL ${unmet.calls} of ${unmet.least} calls at ${unmet.site}\n` : '\n@@PASS\n');
});

function countCalls(isExact, callback = noop, least = 1) {
  if (typeof callback === 'number') return countCalls(isExact, noop, callback);
  const expectation = { calls: 0, least, most: isExact ? least : Infinity, site: callSite() };
  expectations.push(expectation);
  function counted(...given) {
    expectation.calls++;
    return Reflect.apply(callback, this, given);
  }
  return Object.defineProperties(counted, { name: { value: callback.name }, length: { value: callback.length } });
}

const mustCall = (callback, count) => countCalls(true, callback, count);

function mustSucceed(callback, count) {
  return mustCall(function succeeded(error, ...results) {
    assert.ifError(error);
    return typeof callback === 'function' ? Reflect.apply(callback, this, results) : undefined;
  }, count);
}

function mustNotCall(message = 'unexpected call') {
  const site = callSite();
  return (...given) => assert.fail(`${message} at ${site}: ${inspect(given, { depth: 1 })}`);
}

function expectsError(expected, count) {
  return mustCall((error) => {
    assert.throws(() => {
      throw error;
    }, expected);
    return true;
  }, count);
}

/** Tests state warnings in four forms. Returns pairs of message and code. */
function listWarnings(expected, code) {
  if (typeof expected === 'string') return [[expected, code]];
  if (!Array.isArray(expected)) return Object.entries(expected).map((entry) => entry.reverse());
  return expected.length === 0 || Array.isArray(expected[0]) ? [...expected] : [expected];
}

function expectWarning(name, expected, code) {
  if (typeof name !== 'string') {
    for (const entry of Object.entries(name)) expectWarning(...entry);
    return;
  }
  if (warnings.size === 0) process.on('warning', (warning) => (warnings.get(warning.name) ?? assert.fail)(warning));
  const due = listWarnings(expected, code);
  const check = (warning) => {
    const [message, code] = due.shift();
    (typeof message === 'string' ? assert.strictEqual : assert.match)(warning.message, message);
    assert.strictEqual(warning.code, code);
  };
  warnings.set(name, mustCall(check, due.length));
}

function invalidArgTypeHelper(value) {
  if (value === null || value === undefined) return ` Received ${value}`;
  if (typeof value === 'function') return ` Received function ${value.name}`;
  if (typeof value === 'object') {
    const name = value.constructor?.name;
    return ` Received ${name ? `an instance of ${name}` : inspect(value, { depth: -1 })}`;
  }
  const text = inspect(value);
  return ` Received type ${typeof value} (${text.length > 28 ? `${text.slice(0, 25)}...` : text})`;
}

function getArrayBufferViews({ buffer, byteOffset, byteLength }) {
  return [Int8Array, Uint8Array, Uint16Array, Int32Array, Float64Array, BigInt64Array, DataView].flatMap((View) => {
    const length = byteLength / (View.BYTES_PER_ELEMENT ?? 1);
    return Number.isInteger(length) ? [new View(buffer, byteOffset, length)] : [];
  });
}

function expectRequiredModule(module, expected, hasMarker = true) {
  assert(types.isModuleNamespaceObject(module));
  const marker = hasMarker && Object.hasOwn(module, 'default') ? { __esModule: true } : {};
  assert.deepStrictEqual({ ...module }, { ...expected, ...marker });
}

function skip(reason) {
  write(`\n@@FAIL skipped: ${reason}\n`);
  process.exit(0);
}

module.exports = {
  mustCall,
  mustCallAtLeast: (callback, count) => countCalls(false, callback, count),
  mustSucceed,
  mustNotCall,
  expectsError,
  expectWarning,
  expectRequiredModule,
  invalidArgTypeHelper,
  getArrayBufferViews,
  skip,
  allowGlobals: noop,
  printSkipMessage: noop,
  skipIfWorker: noop,
  skipIf32Bits: noop,
  mustNotMutateObjectDeep: (object) => object,
  platformTimeout: (ms) => ms,
  canCreateSymLink: () => true,
  runWithInvalidFD: (use) => use(2 ** 30),
  hasMultiLocalhost: () => true,
  defaultAutoSelectFamilyAttemptTimeout: net.getDefaultAutoSelectFamilyAttemptTimeout(),
  isLinux: true,
  isWindows: false,
  isMacOS: false,
  isAIX: false,
  isIBMi: false,
  isMainThread: true,
  hasCrypto: true,
  hasIntl: true,
  hasIPv6: false,
  localhostIPv4: '127.0.0.1',
  PIPE: 'test/.tmp.0/node-test.sock',
};
