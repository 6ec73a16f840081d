const crypto = require('node:crypto');
const os = require('node:os');
const { promisify } = require('node:util');
const vm = require('node:vm');

const dates = `2020-03-04|2020-03|2020-03-04T05:06|2020-03-04T05:06:07.8+02:00|2020-03-04 05:06|2020-03-04 05:06:07+02|2020-3-4
  |3/4/2020|March 4, 2020 5:06 PM|4 Mar 2020 05:06 EST|Wed Mar 04 2020 05:06:07 GMT+0900 (JST)|4-Mar-2020|12|soon|`;
const date = new Date(2020, 2, 4, 5, 6);

require('./checks.cjs')({
  parse: () => dates.split(/\s*\|/).map((text) => [Date.parse(text), new Date(text)]),
  fields: () => [date, date.getHours(), date.getDay(), date.getTimezoneOffset(), new Date(date).setHours(30)],
  texts: () => [`${date}`, date.toDateString(), date.toTimeString(), `${new Date(Number.NaN)}`],
  subclass: () => [new (class Day extends Date {})(2020, 1), date.constructor === Date],
  formats: () => [
    date.toLocaleString(),
    date.toLocaleTimeString('de', { timeZone: 'Asia/Tokyo' }),
    [1e4].toLocaleString(),
  ],
  intl: () => [
    Intl.DateTimeFormat().resolvedOptions(),
    new Intl.NumberFormat('xx').format(1e4),
    'ä'.localeCompare('z'),
  ],
  sandbox: () => {
    const sandbox = { Math: 'own' };
    return [vm.runInNewContext('[Math, new Date(0).getHours()].join()', sandbox), Object.keys(sandbox)];
  },
  'frozen sandbox': () => vm.runInNewContext('Math + Date', Object.freeze({ Math: 1, Date: 2 })),
  'weak references': () => [new WeakRef(date).deref(), new FinalizationRegistry(() => {}).unregister(date)],
  'partial fill': () => [...crypto.randomFillSync(new Uint32Array(5).subarray(1), 1, 2)].map(Boolean),
  'random bytes': async () => (await promisify(crypto.randomBytes)(5)).length,
  'invalid size': () => crypto.randomBytes(-1),
  'secret key': async () => (await promisify(crypto.generateKey)('aes', { length: 192 })).symmetricKeySize,
  'web key': async () =>
    (await crypto.subtle.generateKey({ name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])).algorithm,
  'key pair': async () => Object.values(await promisify(crypto.generateKeyPair)('ed25519')).map((key) => key.type),
  figures: () => [process.memoryUsage(), process.cpuUsage(), os.cpus()[0], os.userInfo()].map(Object.keys),
});
