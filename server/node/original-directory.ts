/** A copy of a data directory has the same cluster ID, which is all that identifies the volumes in an engine. */
import { isOtherDirectory } from '../process/other-directory.js';
import { knownClusterId } from './cluster-id.js';

/** Returns `recorded`, the path at which a cluster last ran, if the cluster is still there and `dataDirectory` is a copy. */
export function findOriginal(dataDirectory: string, recorded: string | undefined): string | undefined {
  if (recorded === undefined || !isOtherDirectory(dataDirectory, recorded)) return undefined;
  const clusterId = knownClusterId(dataDirectory);
  return clusterId !== undefined && knownClusterId(recorded) === clusterId ? recorded : undefined;
}
