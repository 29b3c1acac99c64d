/** Ends an HAProxy that an agent has left. */
import { existsSync, rmSync } from 'node:fs';
import { SystemClock } from '../../runtime/process/clock.js';
import { Haproxy } from './haproxy/haproxy.js';

/** The timers of the clock let a process end that has nothing else to do. */
const AWAKE_MS = 1_000;

/** With its files. Repeatable. */
export async function removeEdge(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  const haproxy = new Haproxy('', folder, new SystemClock());
  const awake = setInterval(() => {}, AWAKE_MS);
  try {
    await haproxy.end();
  } finally {
    clearInterval(awake);
    haproxy.close();
  }
  rmSync(folder, { recursive: true, force: true });
}
