/** Random calls on a few names, some of which are source files. It prints every result and every error message. */
const fs = require('node:fs');

let state = 1;
function below(bound) {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  return (state >>> 8) % bound;
}
const pick = (choices) => choices[below(choices.length)];
const name = () => pick(['a', 'b', 'c', 'd']);
const path = () =>
  name() + pick(['', '', '', `/${name()}`, `/${name()}`, `/${name()}/${name()}`, `/../${name()}`, '/']);
const describe = (stats) => (stats.isDirectory() ? 'directory' : [stats.isFile(), stats.size, stats.nlink]);
const position = () => pick([null, below(1_500)]);

const descriptors = [];
const descriptor = () => descriptors[below(3)] ?? 9_999;

function open() {
  const slot = below(3);
  const fd = fs.openSync(path(), pick(['r', 'r+', 'w', 'w+', 'wx+', 'a+', 'as+']));
  if (slot in descriptors) fs.closeSync(descriptors[slot]);
  descriptors[slot] = fd;
}

function read() {
  const buffer = Buffer.alloc(1 + below(900));
  const count = fs.readSync(descriptor(), buffer, 0, buffer.length, position());
  return [count, buffer.reduce((hash, byte) => (hash * 31 + byte) | 0)];
}

const calls = Object.entries({
  open,
  read,
  write: () => fs.writeSync(descriptor(), name().repeat(1 + below(700)), position()),
  ftruncate: () => fs.ftruncateSync(descriptor(), below(1_500)),
  fstat: () => describe(fs.fstatSync(descriptor())),
  stat: () => describe(fs.statSync(path())),
  lstat: () => describe(fs.lstatSync(path())),
  readFile: () => fs.readFileSync(path(), 'utf8').length,
  readdir: () => fs.readdirSync(path()),
  readlink: () => fs.readlinkSync(path()),
  realpath: () => fs.realpathSync.native(path()).slice(__dirname.length),
  mkdir: () => fs.mkdirSync(path()),
  rmdir: () => fs.rmdirSync(path()),
  unlink: () => fs.unlinkSync(path()),
  link: () => fs.linkSync(path(), path()),
  symlink: () => fs.symlinkSync(pick([name(), `${name()}/${name()}`]), path()),
  // With a final slash two errors may apply, and versions of Linux differ in which they report.
  rename: () => fs.renameSync(path().replace(/\/$/, ''), path().replace(/\/$/, '')),
});

for (const tree of fs.readdirSync('trees')) {
  process.chdir(`${__dirname}/trees/${tree}`);
  for (let count = 0; count < 200; count++) {
    const [title, call] = pick(calls);
    try {
      console.log(tree, title, JSON.stringify(call()));
    } catch ({ message }) {
      console.log(tree, message);
    }
  }
}
