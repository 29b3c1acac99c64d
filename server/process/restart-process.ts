/** Starts this process anew under the same PID, so that it needs no supervisor. Like a crash, it runs no cleanup. */
import { sendRestartSignals } from '../../runtime/programs/restart-signals.js';
import { isStopping } from './stop-signals.js';

let isLeftToParent = false;

/** For a process whose parent talks to it on its standard streams, which a new run could not take over. */
export function leaveRestartsToParent(): void {
  isLeftToParent = true;
}

/** A process that was asked to stop only exits. */
export function restartProcess(): void {
  sendRestartSignals();
  try {
    if (isStopping() || isLeftToParent) return;
    process.execve!(process.execPath, [process.execPath, ...process.execArgv, ...process.argv.slice(1)], process.env);
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}
