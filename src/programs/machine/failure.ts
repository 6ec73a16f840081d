/** A failed system call returns this instead of throwing. `errno` is a name of errno(3), such as `EAGAIN`. */
export interface FailedCall {
  readonly errno: string;
}

export function isFailure(result: unknown): result is FailedCall {
  return typeof result === 'object' && result !== null && 'errno' in result;
}
