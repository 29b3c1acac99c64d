import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { deadlineFor } from './deadlines.js';

const STOP_MS_MAX = deadlineFor();

/** SIGSTOP. Comes back when none of its threads runs any more: until then a server may still answer. */
export function freeze(pid: number): void {
  process.kill(pid, 'SIGSTOP');
  const threads = `/proc/${pid}/task`;
  if (!existsSync(threads)) return;
  for (const end = Date.now() + STOP_MS_MAX; readdirSync(threads).some((thread) => runs(`${threads}/${thread}`)); )
    if (Date.now() > end) throw new Error(`process ${pid} runs on after SIGSTOP`);
}

function runs(thread: string): boolean {
  try {
    // The child of a frozen process may have ended, and is not buried.
    return !/\) [TZ] [^)]*$/.test(readFileSync(`${thread}/stat`, 'utf8'));
  } catch {
    return false; // It has just ended.
  }
}
