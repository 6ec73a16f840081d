/** The state of `--show-secrets`. It holds for this thread, and for the workers that it starts later. */

import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const key = 'tutti show secrets';

export function setShowsSecrets(isOn: boolean): void {
  setEnvironmentData(key, isOn);
}

export function showsSecrets(): boolean {
  return getEnvironmentData(key) === true;
}
