/** Resolves `user:` in a machine's /etc/passwd and /etc/group, as Docker does. A name that they lack is added. */
import { defined } from '../base/assert.ts';
import type { Account } from './machine/guest.ts';

type Files = readonly (readonly [path: string, text: string])[];

/** The user `app`. */
export const defaultAccount: Account = { uid: 1000, gid: 1000, groups: [], home: '/home/app' };

export const accountFiles = ['/etc/passwd', '/etc/group'];

export class Accounts {
  /** The lines of each file, split into fields. */
  readonly #tables: ReadonlyMap<string, string[][]>;
  readonly #changed = new Set<string>();

  /** Of several files with one path, the last counts. */
  constructor(files: Files) {
    const tables = files.filter(([path]) => accountFiles.includes(path));
    this.#tables = new Map(tables.map(([path, text]) => [path, recordsOf(text)]));
  }

  /** `stated` is `USER` or `USER:GROUP`, each a name or a number. */
  resolve(stated: string): Account {
    const [user = '', group] = stated.split(':');
    const [name, , uid = user, gid = '0', , home = '/'] =
      this.#find('/etc/passwd', user, () => [`${this.#groupId(user)}`, '', defaultAccount.home, '/bin/sh']) ?? [];
    if (group !== undefined) return { uid: Number(uid), gid: this.#groupId(group), groups: [], home };
    const memberships = this.#table('/etc/group').filter(
      ([, , , members]) => name !== undefined && members?.split(',').includes(name),
    );
    const groups = memberships.map(([, , id]) => Number(id)).sort((a, b) => a - b);
    return { uid: Number(uid), gid: Number(gid), groups, home };
  }

  /** Whether `resolve` has added a name. */
  get hasAdded(): boolean {
    return this.#changed.size > 0;
  }

  /** The same files, with the names that `resolve` has added. */
  update(files: Files): Files {
    const textOf = (path: string) => this.#table(path).map((fields) => `${fields.join(':')}\n`);
    return files.map(([path, text]) => [path, this.#changed.has(path) ? textOf(path).join('') : text]);
  }

  #table(path: string): string[][] {
    return defined(this.#tables.get(path), path);
  }

  #groupId(group: string): number {
    return Number(this.#find('/etc/group', group, () => [''])?.[2] ?? group);
  }

  /** A number needs no record. A new name gets the first free id, as with useradd(8), and then `otherFields`. */
  #find(path: string, key: string, otherFields: () => readonly string[]): readonly string[] | undefined {
    const records = this.#table(path);
    const withId = (id: number) => records.find((fields) => Number(fields[2]) === id);
    if (/^\d+$/.test(key)) return withId(Number(key));
    const known = records.find(([name]) => name === key);
    if (known !== undefined) return known;
    let id = defaultAccount.uid;
    while (withId(id) !== undefined) id++;
    records.push([key, 'x', `${id}`, ...otherFields()]);
    this.#changed.add(path);
    return records.at(-1);
  }
}

function recordsOf(text: string): string[][] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [line.split(':')]));
}
