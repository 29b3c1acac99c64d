/** Determines a node's site label. It comes from the machine's record or from an administrator, never from the agent. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  isMachineRecord,
  type MachineRecord,
  machineSecretName,
  nodesOf,
} from '../../../schemas/fleet/machine-record.js';
import type { Node, Secret } from '../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION, LEASE_SUSPENDED_ANNOTATION } from '../../../schemas/sites/pod-lease.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';

/** Returns the site in the record of the node's machine, if there is one. Throws StatusError. */
export async function readMachineSite(client: ResourceClient, node: string): Promise<string | undefined> {
  return (await readMachineRecord(client, node))?.site;
}

/** Throws StatusError. */
export async function readMachineRecord(client: ResourceClient, node: string): Promise<MachineRecord | undefined> {
  const simulator = /^(.+)-\d+$/.exec(node)?.[1];
  const machines = simulator === undefined ? [node] : [node, simulator];
  // Sequentially, or all machines named `shop-N` would queue for the one actor of `shop`.
  for (const machine of machines) {
    const record = await readRecord(client, machine);
    if (record && nodesOf(record).includes(node)) return record;
  }
  return undefined;
}

/** An invalid record admits no machine, so it counts as absent. */
async function readRecord(client: ResourceClient, machine: string): Promise<MachineRecord | undefined> {
  const secret = (await client.read('secrets', `kube-system/${machineSecretName(machine)}`))?.object as
    | Secret
    | undefined;
  try {
    const record =
      secret && (JSON.parse(Buffer.from(secret.data?.['record'] ?? '', 'base64').toString()) as MachineRecord);
    return record && isMachineRecord(record) ? record : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the Node that an agent registers with the label of `site`, and without anything that would set the
 * site label or the annotations of the pod lease.
 */
export function withSite(registered: Node, site: string | undefined): Node {
  const { [SITE_LABEL]: _site, ...labels } = registered.metadata.labels ?? {};
  const {
    [LEASE_SECONDS_ANNOTATION]: _seconds,
    [LEASE_SUSPENDED_ANNOTATION]: _suspended,
    ...annotations
  } = registered.metadata.annotations ?? {};
  const metadata = {
    ...registered.metadata,
    labels: site === undefined ? labels : { ...labels, [SITE_LABEL]: site },
    ...(registered.metadata.annotations && { annotations }),
  };
  return { ...registered, metadata };
}
