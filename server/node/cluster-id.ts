/**
 * The `cluster-id` file in the data directory holds the ID with which this cluster's containers are labeled. It is
 * outside the store, so that `troupe down` can clean up even if the store is corrupt.
 */
import path from 'node:path';
import { tryReadText } from '../../runtime/process/try-read.js';

/** Returns the cluster ID, or undefined if no cluster has run in this data directory. */
export function knownClusterId(dataDirectory: string): string | undefined {
  return tryReadText(path.join(dataDirectory, 'cluster-id')).trim() || undefined;
}
