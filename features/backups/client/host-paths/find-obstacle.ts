/** Finds what keeps a host path from being restored on this machine. */
import { statSync } from 'node:fs';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { isOfMachine, isWithin, overlaps } from '../../../../schemas/backups/host-paths.js';
import { outsideMountsOf } from '../../../../schemas/backups/workload-needs.js';
import type { KubeObject, Pod } from '../../../../schemas/meta/object.js';
import { listItems } from '../cluster/list-items.js';

/** Says why a path that was backed up on `node` cannot be restored on the node `own` now. */
export async function findObstacle(
  client: ClusterClient,
  hostPath: string,
  node: string,
  own: string,
): Promise<string | undefined> {
  const nodes = (await listItems<KubeObject>(client, '/api/v1/nodes')).map(({ metadata }) => metadata.name);
  if (node !== own && nodes.includes(node))
    return `it belongs to node ${node}, so run this command on that machine, with an administrator's --kubeconfig`;
  if (!nodes.includes(own)) return `this machine (${own}) is not a node of the cluster, so run this command on one`;
  const pods = (await listItems<Pod>(client, `/api/v1/pods?fieldSelector=spec.nodeName%3D${own}`)).filter(hasStarted);
  const writer = pods.find((pod) => hostMountsOf(pod).some((one) => !one.isReadOnly && overlaps(one.name, hostPath)));
  if (writer) return describeUser(writer, 'writes to it');
  const reader = pods.find((pod) => hostMountsOf(pod).some((one) => isMovedAside(one.name, hostPath)));
  return reader && describeUser(reader, 'would keep reading the replaced files');
}

/** A mount follows what a restore moves aside, which is a file itself, or the entries of a directory. */
function isMovedAside(mounted: string, hostPath: string): boolean {
  if (mounted !== hostPath) return isWithin(hostPath, mounted);
  return statSync(hostPath, { throwIfNoEntry: false })?.isDirectory() !== true;
}

const hostMountsOf = ({ spec }: Pod): ReturnType<typeof outsideMountsOf> =>
  outsideMountsOf(spec).filter(({ kind, name }) => kind === 'HostPath' && !isOfMachine(name) && name !== '/');

const describeUser = ({ metadata: { namespace, name } }: Pod, use: string): string =>
  `pod ${namespace}/${name} ${use}, so stop that first, for example with \`troupe stack stop\``;

const hasStarted = ({ status }: Pod): boolean =>
  status?.phase === 'Running' || (status?.initContainerStatuses ?? []).some(({ state }) => state?.running);
