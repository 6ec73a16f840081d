/** Warnings about calls that are not simulated, and whose results differ between runs. */
import { type NodeInternal, replace, simulatorOneWay } from '../system.ts';

type Condition = (args: NodeInternal[]) => boolean;

/** Warns when one of these functions or classes is used. Skips names that Node's OpenSSL lacks. */
export function warnOnUse(owner: NodeInternal, names: readonly string[], warning: string, applies?: Condition): void {
  const check = (args: unknown[]) => {
    if (applies?.(args) ?? true) simulatorOneWay.process.warn(warning);
    return args;
  };
  for (const name of names.filter((each) => owner[each] !== undefined)) {
    const watched: NodeInternal = new Proxy(owner[name], {
      apply: (real, receiver, args) => Reflect.apply(real, receiver, check(args)),
      construct: (Real, args, newTarget) =>
        Reflect.construct(Real, check(args), newTarget === watched ? Real : newTarget),
    });
    replace(owner, { [name]: watched });
  }
}
