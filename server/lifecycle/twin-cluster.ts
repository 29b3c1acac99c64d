/** A copy of a data folder, such as an unpacked backup, has the id of its original, and the engine's containers carry nothing but that id. */
import { realpathSync } from 'node:fs';
import { knownClusterId } from '../node/cluster-id.js';
import { runningClusters } from './running-clusters.js';

/** The folder of another cluster with the same id whose containers run on this machine. One that is only simulated has none. */
export function runningTwin(dataFolder: string): string | undefined {
  const clusterId = knownClusterId(dataFolder);
  if (clusterId === undefined) return undefined;
  const own = realpathSync(dataFolder);
  const twin = runningClusters().find(
    ({ folder, run }) =>
      run.runtime === 'docker' && knownClusterId(folder) === clusterId && realpathSync(folder) !== own,
  );
  return twin?.folder;
}
