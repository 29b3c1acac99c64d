/** Finds the pods of a workload or a Service. */
import { type ClusterClient, ServerError } from '../client/cluster-client.js';
import { type LabelSelector, selectorText } from '../schemas/meta/label-selector.js';
import type { Pod } from '../schemas/meta/object.js';
import type { PodOwner } from './pod-selection.js';

type Client = Pick<ClusterClient, 'get'>;

interface Owner extends Pick<Pod, 'metadata'> {
  readonly spec?: { readonly selector?: LabelSelector | Readonly<Record<string, string>> };
}

export interface OwnedPods {
  readonly labels: string;
  /** A workload's selector may also match the pods of another, such as a canary. */
  includes(pod: Pod): boolean;
}

const pathOf = (namespace: string, { type, group, name }: PodOwner): string =>
  `${group ? `/apis/${group}` : '/api'}/v1/namespaces/${namespace}/${type}s/${encodeURIComponent(name)}`;

const isOwnedBy = ({ metadata }: Owner | Pod, uids: readonly string[]): boolean =>
  (metadata.ownerReferences ?? []).some(({ uid }) => uids.includes(uid));

/** Throws a one-line Error if the object does not exist or has no selector. */
export async function findOwnedPods(client: Client, namespace: string, owner: PodOwner): Promise<OwnedPods> {
  const { metadata, spec } = await client.get<Owner>(pathOf(namespace, owner));
  const selector = owner.type === 'service' ? { matchLabels: spec?.selector } : spec?.selector;
  const labels = selectorText(selector as LabelSelector | undefined);
  if (labels === '') throw new Error(`${owner.type}/${owner.name} has no selector: select its pods with pods -l`);
  if (owner.type === 'service') return { labels, includes: () => true };
  const uids =
    owner.type === 'deployment' ? await findReplicaSets(client, namespace, labels, metadata.uid) : [metadata.uid];
  return { labels, includes: (pod) => isOwnedBy(pod, uids) };
}

async function findReplicaSets(client: Client, namespace: string, labels: string, uid: string): Promise<string[]> {
  const where = `/apis/apps/v1/namespaces/${namespace}/replicasets`;
  const { items } = await client.get<{ items: Owner[] }>(where, { labelSelector: labels });
  return items.filter((set) => isOwnedBy(set, [uid])).map(({ metadata }) => metadata.uid);
}

/** An object that the user may not read counts as absent. */
export function ownerExists(client: Client, namespace: string, owner: PodOwner): Promise<boolean> {
  return client.get(pathOf(namespace, owner)).then(
    () => true,
    (error: unknown) => {
      if (error instanceof ServerError && (error.status.code ?? 500) < 500) return false;
      throw error;
    },
  );
}
