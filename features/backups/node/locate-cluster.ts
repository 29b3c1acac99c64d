/** Finds the control plane on the agent's machine. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { FLEET_POINTER_FILE } from '../../../server/process/machine-directories.js';
import { hasEmbeddedStore, hasInstallation, hasSharedStore, type LocalCluster } from '../cluster/local-cluster.js';
import type { JobContext } from './job-context.js';

export function locateCluster({ dataDirectory, agent }: JobContext): LocalCluster {
  const pointer = path.join(dataDirectory, FLEET_POINTER_FILE);
  if (hasSharedStore(dataDirectory)) return locateShared(dataDirectory, agent.nodeName);
  if (hasEmbeddedStore(dataDirectory)) return { data: dataDirectory };
  if (existsSync(pointer)) return { data: path.dirname(dataDirectory), fleet: readFileSync(pointer, 'utf8') };
  throw new Error(
    `node ${agent.nodeName} cannot read the cluster's store: backups need a voting control-plane node of \`troupe init\`, or \`troupe up\``,
  );
}

/** Several machines may run `troupe up` on one store. The one on which backups were enabled or resumed runs them. */
function locateShared(data: string, node: string): LocalCluster {
  if (hasInstallation({ data })) return { data };
  throw new Error(
    `backups were not enabled on node ${node}: if the machine on which they were is gone, run \`troupe backup resume\` on another`,
  );
}
