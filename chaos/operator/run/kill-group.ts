import type { Child } from '../../../runtime/programs/start-program.js';

/** Kills a child that was started as `detached`, with all that it has started. Idempotent. */
export function killGroup({ pid }: Child): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch (error) {
    if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
