/** Refuses to start a copy of a running cluster's data directory. */
import { findRunningOriginal } from '../../../server/lifecycle/twin-cluster.js';
import { displayPath } from '../../../server/process/command-line.js';

/** The two clusters would remove each other's containers. */
export function assertNotRunningCopy(dataDirectory: string): void {
  const twin = findRunningOriginal(dataDirectory);
  if (twin === undefined) return;
  throw new Error(
    `${displayPath(dataDirectory)} is a copy of ${displayPath(twin)}, which is running, and both would manage the same containers. Stop that cluster, or inspect the copy with --runtime simulated`,
  );
}
