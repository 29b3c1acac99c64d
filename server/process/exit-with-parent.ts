/** Keeps `troupe test-cluster` from outliving the process that started it, such as a killed `npx`, `make` or CI job. */
import { stderr } from './terminal.js';

const POLL_MS = 250;
/** After Ctrl-C, `make` and shells may exit while the command is still cleaning up. */
const STOPPING_MAX_MS = 30_000;

/** The watchdog does the rest, as after SIGKILL. `isStopping` is true once the command has been asked to stop. */
export function exitWithParent(isStopping: () => boolean, exitCode = 1): void {
  const parent = process.ppid;
  const exit = () => {
    stderr.line('troupe: the parent process has exited; killing the command and removing the test cluster');
    process.exit(exitCode);
  };
  const poll = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(poll);
    setTimeout(exit, isStopping() ? STOPPING_MAX_MS : 0).unref();
  }, POLL_MS).unref();
}
