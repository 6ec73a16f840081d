/**
 * bcrypt is slow on purpose, and clients log in again after each fault. That took a fifth of the CPU time of Parse
 * Server's smoke tests. So a process remembers which passwords match which hashes. To repeat such a check, the addon
 * checks a match of the lowest cost instead, and so it answers in its usual way.
 */
import { type NodeInternal, replace } from '../system.ts';

/** Each takes a password and a hash. */
const checksByPackage: Readonly<Record<string, readonly string[]>> = {
  bcrypt: ['compare', 'compare_sync'],
  '@node-rs/bcrypt': ['verify', 'verifySync'],
};

const cheapMatch = ['a', '$2b$04$......................ab4uk7zdS0i/IlhKXBIf8klDpk4gLJu'];

export function rememberPasswordChecks(packageName: string, exports: NodeInternal): void {
  const matches = new Set<string>();
  const apply = (real: NodeInternal, _receiver: unknown, args: NodeInternal[]) => {
    const [password, hash, last] = args;
    if (typeof password !== 'string' || typeof hash !== 'string') return real(...args);
    const key = JSON.stringify([password, hash]);
    if (matches.has(key)) return real(...cheapMatch, ...args.slice(2));
    const remember = (isMatch: unknown) => {
      if (isMatch === true) matches.add(key);
      return isMatch;
    };
    if (typeof last === 'function')
      return real(password, hash, (error: unknown, isMatch: unknown) => last(error, remember(isMatch)));
    const result = real(...args);
    return result instanceof Promise ? result.then(remember) : remember(result);
  };
  for (const name of checksByPackage[packageName] ?? []) {
    if (name in exports) replace(exports, { [name]: new Proxy(exports[name], { apply }) });
  }
}
