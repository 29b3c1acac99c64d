/** Maintains the node's Lease in kube-node-lease. It is renewed by the first heartbeat after every 5 minutes. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { Clock } from '../../runtime/process/clock.js';
import { StatusError } from '../../schemas/errors.js';
import type { Lease, Node } from '../../schemas/meta/object.js';
import { formatMicroTime } from '../../schemas/meta/time.js';
import type { SiteSettings } from '../../schemas/sites/site.js';
import { heartbeatIntervalMs } from '../../schemas/sites/site-timing.js';

const NAMESPACE = 'kube-node-lease';
const TYPE = 'leases.coordination.k8s.io';
export const leaseRenewMs = 300_000;

/** Twice the renewal period, or more if the site's heartbeats are so rare that two lost ones would let it expire. */
const durationSeconds = (site: SiteSettings | undefined): number =>
  Math.ceil((leaseRenewMs + Math.max(leaseRenewMs, site ? 3 * heartbeatIntervalMs(site) : 0)) / 1_000);

export const readLease = async (client: ResourceClient, node: string): Promise<Lease | undefined> =>
  (await client.read(TYPE, `${NAMESPACE}/${node}`))?.object as Lease | undefined;

/** Creates or renews the Lease. Throws StatusError. */
export async function renewLease(client: ResourceClient, clock: Clock, node: Node, site?: SiteSettings): Promise<void> {
  const { name, uid } = node.metadata;
  const key = `${NAMESPACE}/${name}`;
  const renewTime = formatMicroTime(clock.now());
  const leaseDurationSeconds = durationSeconds(site);
  const lease = await readLease(client, name);
  if (lease) {
    const spec = { ...lease.spec, holderIdentity: name, leaseDurationSeconds, renewTime };
    await client.update<Lease>(TYPE, key, lease.metadata.uid, (now) => ({ ...now, spec }) as Lease);
    return;
  }
  try {
    await client.create(TYPE, {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name, namespace: NAMESPACE, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] },
      spec: { holderIdentity: name, leaseDurationSeconds, renewTime },
    });
  } catch (error) {
    if (!(error instanceof StatusError) || error.reason !== 'AlreadyExists') throw error;
  }
}
