/** Maintains the node's Lease in kube-node-lease. It is renewed every 5 minutes, so it declares a duration of 600 s. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { Clock } from '../../runtime/process/clock.js';
import { StatusError } from '../../schemas/errors.js';
import type { Lease, Node } from '../../schemas/meta/object.js';
import { formatMicroTime } from '../../schemas/meta/time.js';

const NAMESPACE = 'kube-node-lease';
const TYPE = 'leases.coordination.k8s.io';
const DURATION_SECONDS = 600;
export const leaseRenewMs = 300_000;

/** Creates or renews the Lease. Throws StatusError. */
export async function renewLease(client: ResourceClient, clock: Clock, node: Node): Promise<void> {
  const { name, uid } = node.metadata;
  const key = `${NAMESPACE}/${name}`;
  const renewTime = formatMicroTime(clock.now());
  const existing = await client.read(TYPE, key);
  if (existing) {
    const lease = existing.object as Lease;
    const spec = { ...lease.spec, holderIdentity: name, leaseDurationSeconds: DURATION_SECONDS, renewTime };
    await client.update<Lease>(TYPE, key, lease.metadata.uid, (now) => ({ ...now, spec }) as Lease);
    return;
  }
  try {
    await client.create(TYPE, {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name, namespace: NAMESPACE, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] },
      spec: { holderIdentity: name, leaseDurationSeconds: DURATION_SECONDS, renewTime },
    });
  } catch (error) {
    if (!(error instanceof StatusError) || error.reason !== 'AlreadyExists') throw error;
  }
}
