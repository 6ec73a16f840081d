// Starts commands that the machine lacks. The shell and Node itself are missing too, as in a simulated machine.
const childProcess = require('node:child_process');
const { promisify } = require('node:util');

const shell = '/missing/sh';
const fieldsOf = (error) => ({ message: error.message, ...error, error: error.error === error });

function eventsOf(child, act = () => undefined) {
  const events = [];
  const note = (name) => (value) => events.push(`${name} ${value?.message ?? value}`);
  for (const name of ['spawn', 'error', 'exit', 'disconnect']) child.on(name, note(name));
  // The kernel decides the order between the streams.
  const ofStreams = child.stdio.map((stream) => {
    const names = [];
    for (const name of ['data', 'end', 'error']) stream?.on(name, (value) => names.push(value?.code ?? name));
    return names;
  });
  const result = act(child);
  return new Promise((resolve) =>
    child.on('close', (...ending) => {
      const { pid, exitCode, killed, connected } = child;
      setTimeout(resolve, 20, { events, ofStreams, result, ending, pid, exitCode, killed, connected });
    }),
  );
}

function thrownBy(action) {
  try {
    return action();
  } catch (error) {
    return fieldsOf(error);
  }
}

const fork = () => childProcess.fork('worker.js', { execPath: '/missing/node' });

require('./checks.cjs')({
  spawn: () => eventsOf(childProcess.spawn('missing', ['a', '-b'])),
  'spawn without pipes': () => eventsOf(childProcess.spawn('missing', { stdio: 'inherit' }), (child) => child.unref()),
  'write to the child': () => eventsOf(childProcess.spawn('missing'), ({ stdin }) => stdin.write('text')),
  'end its input': () => eventsOf(childProcess.spawn('missing'), ({ stdin }) => void stdin.end()),
  fork: () => eventsOf(fork()),
  'send to a fork': () => eventsOf(fork(), (child) => child.send('text')),
  exec: () => promisify(childProcess.exec)('missing a', { shell }).catch(fieldsOf),
  execFile: () => promisify(childProcess.execFile)('missing', ['a'], { timeout: 60_000 }).catch(fieldsOf),
  spawnSync() {
    const result = childProcess.spawnSync('missing', ['a'], { input: 'text', encoding: 'utf8' });
    return { ...result, error: fieldsOf(result.error) };
  },
  execSync: () => thrownBy(() => childProcess.execSync('missing a', { shell })),
  execFileSync: () => thrownBy(() => childProcess.execFileSync('missing', ['a'])),
  'invalid arguments': () => childProcess.spawn(''),
});
