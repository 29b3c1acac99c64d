/** Reads the run file of a process of an earlier release, which `troupe down` must still find and stop. */
import type { RunFile } from '../../../../server/process/run-file.js';

type AddedFields = 'build' | 'directory';
export type StoredRunFile = Omit<RunFile, AddedFields> & Partial<Pick<RunFile, AddedFields>>;

/** `startTicksOf` returns the start time of a running process. */
export function completeRunFile(
  stored: StoredRunFile,
  dataDirectory: string,
  startTicksOf: (pid: number) => string | undefined,
): RunFile {
  // Earlier releases recorded no start time on macOS, so any process with the PID counts.
  const lacksStartTime = stored.startTicks === '' && process.platform !== 'linux';
  const startTicks = lacksStartTime ? (startTicksOf(stored.pid) ?? '') : stored.startTicks;
  return { ...stored, startTicks, build: stored.build ?? 'unknown', directory: stored.directory ?? dataDirectory };
}
