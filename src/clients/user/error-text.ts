/** Describes anything that user code may throw. */

/** Returns the message of an error, followed by the message of its cause. */
export function textOf(reason: unknown): string {
  const { message, code, cause } = Object(reason);
  return [message || code || reason, cause?.message].filter((part) => typeof part === 'string').join(': ');
}
