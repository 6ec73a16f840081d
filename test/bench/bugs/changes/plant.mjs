/** Replaces a method. The replacement gets the original one, bound, before the arguments. */
export function override({ prototype }, name, replacement) {
  const original = prototype[name];
  if (original === undefined) throw new Error(`the shipped chat has no method ${name}`);
  prototype[name] = function (...args) {
    return replacement.call(this, original.bind(this), ...args);
  };
}
