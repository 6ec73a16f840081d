/** Describes anything that user code may throw. */

/** Returns the message of an error, followed by the message of its cause. */
export function errorTextOf(reason: unknown): string {
  const { message, code, cause, errors } = Object(reason);
  // An `AggregateError`, as after a failed connect to several addresses, has only the messages of its errors.
  const inner = cause ?? (Array.isArray(errors) ? errors[0] : undefined);
  const own = message || (reason instanceof Error ? code : dataOf(reason));
  return [own, inner?.message].filter((part) => typeof part === 'string').join(': ');
}

/** The text of a thrown value that is no error. */
function dataOf(reason: unknown): unknown {
  const isPlain = typeof reason === 'object' && reason !== null && Object.getPrototypeOf(reason) === Object.prototype;
  try {
    return isPlain ? JSON.stringify(reason) : (Object(reason).code ?? reason);
  } catch {
    return undefined;
  }
}
