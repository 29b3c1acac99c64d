/** Handles Ctrl-C during a chaos run. */
import type { Progress } from '../../../server/process/progress.js';

export interface Interrupt {
  readonly signal: AbortSignal;
  stop(): void;
}

/** The first SIGINT or SIGTERM stops the faults and still prints the report. A second one exits immediately. */
export function handleInterrupt(progress: Progress): Interrupt {
  const controller = new AbortController();
  const onSignal = () => {
    if (controller.signal.aborted) process.exit(130);
    progress.print(
      '\nInterrupted: stopping the faults, then printing the report. (Interrupt again to exit immediately; the faults then expire on their own.)',
    );
    controller.abort();
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, onSignal);
  return {
    signal: controller.signal,
    stop: () => {
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.off(signal, onSignal);
    },
  };
}
