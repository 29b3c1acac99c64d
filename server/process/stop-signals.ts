/** How a process is asked to end: once in order, and once more at once. */

/** npm hands on the Ctrl-C that the terminal has already sent to every process: what comes so soon is the same one. */
const sameKeyMs = 500;

/** Calls `stop` at the first SIGINT or SIGTERM. A later one ends the process with code 130. */
export function onStopSignal(stop: (signal: string) => Promise<void>): void {
  let firstAt: number | undefined;
  const take = (signal: string) => {
    if (firstAt !== undefined) return void (performance.now() - firstAt > sameKeyMs && process.exit(130));
    firstAt = performance.now();
    void stop(signal);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => take(signal));
}
