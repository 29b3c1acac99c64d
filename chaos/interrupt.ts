/** Handles Ctrl-C during a chaos run. */
import type { Progress } from '../server/process/progress.js';

export interface Interrupt {
  readonly signal: AbortSignal;
  stop(): void;
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The first signal stops the faults and still prints the report. A later SIGINT or SIGTERM exits immediately. */
export function handleInterrupt(progress: Progress): Interrupt {
  const controller = new AbortController();
  const onSignal = (signal: NodeJS.Signals): void => {
    // A closing terminal and its shell each send SIGHUP.
    if (controller.signal.aborted && signal === 'SIGHUP') return;
    if (controller.signal.aborted) process.exit(130);
    progress.print(
      '\nInterrupted: stopping the faults, then printing the report. (Interrupt again to exit immediately; the faults then expire on their own.)',
    );
    controller.abort();
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  return {
    signal: controller.signal,
    stop: () => {
      for (const signal of SIGNALS) process.off(signal, onSignal);
    },
  };
}
