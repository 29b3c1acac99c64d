/**
 * Detects a running cluster of which a data directory is a copy, such as an unpacked backup. Both have the same ID,
 * which is all that identifies their containers.
 */
import { realpathSync } from 'node:fs';
import { knownClusterId } from '../node/cluster-id.js';
import { runsContainers } from '../flags/runtime-name.js';
import { runningClusters } from '../process/running-clusters.js';

/** Returns the data directory of another running cluster with the same ID and real containers. */
export function findRunningOriginal(dataDirectory: string): string | undefined {
  const clusterId = knownClusterId(dataDirectory);
  if (clusterId === undefined) return undefined;
  const own = realpathSync(dataDirectory);
  const twin = runningClusters().find(
    (other) =>
      runsContainers(other.run.runtime) && other.clusterId === clusterId && realpathSync(other.directory) !== own,
  );
  return twin?.directory;
}
