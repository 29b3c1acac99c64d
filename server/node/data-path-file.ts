/**
 * `data-path.json` in a node's data directory holds the last result of its data path test. Commands on the same machine
 * read it, because a worker has no credentials for the API.
 */
import path from 'node:path';
import type { DataPathReport } from '../../networking/services/data-path.js';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { ForegroundClock, pollUntil } from '../../runtime/process/clock.js';
import { visibleCluster } from '../process/run-file.js';
import { tryReadJson } from '../../runtime/process/try-read.js';

export const dataPathFile = 'data-path.json';
/** Makes the agent test its data path again. */
export const TEST_SIGNAL = 'SIGUSR2';

/** Longer than a test that waits for the Services, and then fails with both drivers. */
const DEADLINE_MS = 45_000;
const POLL_MS = 50;

export interface DataPathState {
  /** The agent that handles TEST_SIGNAL. The signal would kill any other process. */
  readonly pid?: number | undefined;
  /** The number of tests that TEST_SIGNAL requested and that have finished. */
  readonly requests: number;
  readonly report?: DataPathReport | undefined;
}

export const writeDataPathState = (dataDirectory: string, state: DataPathState): Promise<void> =>
  writeFileAtomic(path.join(dataDirectory, dataPathFile), `${JSON.stringify(state)}\n`, 0o600);

/** Returns undefined unless the file belongs to the running agent. */
function readState(dataDirectory: string): DataPathState | undefined {
  const state = tryReadJson<DataPathState>(path.join(dataDirectory, dataPathFile));
  return state?.pid !== undefined && state.pid === visibleCluster(dataDirectory)?.pid ? state : undefined;
}

/** Waits for a result. Returns undefined if the running agent does not test its data path, or has exited. */
export async function awaitDataPathReport(dataDirectory: string, requestsMin = 0): Promise<DataPathReport | undefined> {
  const result = await pollUntil(new ForegroundClock(), { deadlineMs: DEADLINE_MS, intervalMs: POLL_MS }, () => {
    const state = readState(dataDirectory);
    return !state || (state.report && state.requests >= requestsMin) ? { report: state?.report } : undefined;
  });
  if (result) return result.report;
  return { time: '', checks: [], skipped: `the node reported no result within ${DEADLINE_MS / 1_000} s` };
}

/** Like `awaitDataPathReport`, but makes the agent run a new test. */
export async function requestDataPathReport(dataDirectory: string): Promise<DataPathReport | undefined> {
  const state = readState(dataDirectory);
  if (!state) return undefined;
  process.kill(state.pid!, TEST_SIGNAL);
  return awaitDataPathReport(dataDirectory, state.requests + 1);
}
