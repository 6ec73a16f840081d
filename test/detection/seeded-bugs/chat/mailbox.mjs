// Calls the application's handler for one message at a time. A message whose handler throws is logged and dropped.
import { has } from './mistake.mjs';

export function mailboxOf(handler) {
  const waiting = [];
  let isBusy = false;
  async function drain() {
    isBusy = true;
    while (waiting.length > 0) {
      const handling = handler(waiting.shift());
      await (has('handler-throws') || has('stops-draining') ? handling : handling.catch(console.log));
    }
    isBusy = false;
  }
  return (message) => {
    waiting.push(message);
    if (isBusy) return;
    drain().catch((error) => {
      console.log(error);
      if (has('stops-draining')) isBusy = false;
    });
  };
}
