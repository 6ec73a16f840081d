// Keeps a set of texts in one file, durably. `replace` drops the former ones, and `add` keeps them.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { listen } from '../chat/link.mjs';

const load = () => (existsSync('room') ? JSON.parse(readFileSync('room')) : []);

function replace({ texts }) {
  writeFileSync('new', JSON.stringify([...new Set(texts)]), { flush: true });
  renameSync('new', 'room');
}

listen((link) => {
  link.handlers = {
    load: () => ({ texts: load() }),
    replace,
    add: ({ texts }) => replace({ texts: [...load(), ...texts] }),
  };
});
