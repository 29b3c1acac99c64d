/** Signal handling: the first signal stops the process gracefully, the second immediately. */

/**
 * npm forwards the Ctrl-C that the terminal has already sent to the whole process group. A signal within this time is
 * that duplicate.
 */
const sameKeyMs = 500;

let hasStopSignal = false;

export const isStopping = (): boolean => hasStopSignal;

/** Calls `stop` on the first SIGINT or SIGTERM. A later signal exits with code 130. */
export function onStopSignal(stop: (signal: string) => Promise<void>): void {
  let firstAt: number | undefined;
  const take = (signal: string) => {
    if (firstAt !== undefined) return void (performance.now() - firstAt > sameKeyMs && process.exit(130));
    firstAt = performance.now();
    hasStopSignal = true;
    void stop(signal);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => take(signal));
}
