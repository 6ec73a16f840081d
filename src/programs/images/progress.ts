/** Images are fetched deep inside the loading of a scenario, so their progress reaches the terminal by a channel. */
import { channel } from 'node:diagnostics_channel';

const progress = channel('tutti:progress');
const barWidth = 20;
let shown = '';

/** `fraction` adds a bar. */
export function showProgress(activity: string, fraction?: number): void {
  const text = fraction === undefined ? activity : `${barOf(fraction)} ${activity}`;
  if (text !== shown) progress.publish(text);
  shown = text;
}

function barOf(fraction: number): string {
  return `[${'#'.repeat(Math.floor(fraction * barWidth)).padEnd(barWidth)}] ${Math.floor(fraction * 100)}%`;
}
