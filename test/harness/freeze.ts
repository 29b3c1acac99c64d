import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { deadlineFor } from './deadlines.js';

const STOP_MS_MAX = deadlineFor();

/** Sends SIGSTOP and returns once all threads have stopped. Until then a server can still respond. */
export function freeze(pid: number): void {
  process.kill(pid, 'SIGSTOP');
  const threads = `/proc/${pid}/task`;
  if (!existsSync(threads)) return;
  for (const end = Date.now() + STOP_MS_MAX; readdirSync(threads).some((thread) => runs(`${threads}/${thread}`));)
    if (Date.now() > end) throw new Error(`process ${pid} runs on after SIGSTOP`);
}

function runs(thread: string): boolean {
  try {
    // The child of a frozen process may have exited and be a zombie.
    return !/\) [TZ] [^)]*$/.test(readFileSync(`${thread}/stat`, 'utf8'));
  } catch {
    return false; // The thread has just exited.
  }
}
