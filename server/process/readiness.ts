/**
 * How a server process tells its parent that it is ready. The parent names an inherited file descriptor in
 * TROUPE_READY_FD, and the process writes one line of JSON to it and closes it.
 */
import { closeSync, writeSync } from 'node:fs';
import { tryParseJson } from '../../schemas/meta/try-parse-json.js';

export const READY_FD_VARIABLE = 'TROUPE_READY_FD';

/** Read once and removed from the environment, because this process's own children do not inherit the descriptor. */
export function takeReadinessNotifier(environment: NodeJS.ProcessEnv): () => void {
  let fd = Number(environment[READY_FD_VARIABLE]);
  delete environment[READY_FD_VARIABLE];
  return () => {
    if (!Number.isInteger(fd) || fd < 3) return;
    try {
      writeSync(fd, `${JSON.stringify({ event: 'ready' })}\n`);
      closeSync(fd);
    } catch {
      // The parent has exited, which is no reason to stop serving.
    }
    fd = -1; // The number may be reused, so a second call must do nothing.
  };
}

export function isReadyNotification(line: string): boolean {
  return (tryParseJson(line) as { event?: unknown } | null | undefined)?.event === 'ready';
}
