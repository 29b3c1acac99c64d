/** Finds the targets of a fault in the user's own application. */
import type { ClusterClient } from '../client/cluster-client.js';
import { matches, pick } from '../runtime/admin/selector.js';
import type { FaultResult } from '../schemas/chaos/faults-api.js';
import { NAME_LABEL } from '../schemas/federation/cluster-profile.js';
import type { Pod } from '../schemas/meta/object.js';
import { findOwnedPods, ownerExists } from './owned-pods.js';
import { findOwner, type PodSelection, podSelectionText } from './pod-selection.js';

type Client = Pick<ClusterClient, 'get'>;
type Chooser = { next(): number };

/** All pods of a fault are requested at once, so that it begins at the same time. */
const podsMax = 100;
const namesShownMax = 3;

/** Returns running pods. Throws a one-line Error if none matches, or too many do. */
export async function selectPods(
  client: Client,
  defaultNamespace: string,
  selection: PodSelection,
  random: Chooser,
): Promise<Pod[]> {
  const { what, owner, node } = selection;
  const { namespace, pattern, labels } = await resolveName(client, selection.namespace ?? defaultNamespace, selection);
  const owned = owner && (await findOwnedPods(client, namespace, owner));
  const labelSelector = [owned?.labels, labels, selection.labels].filter(Boolean).join(',') || undefined;
  const query = { labelSelector, fieldSelector: 'status.phase=Running' };
  const { items } = await client.get<{ items: Pod[] }>(`/api/v1/namespaces/${namespace}/pods`, query);
  const isMatch = ({ metadata }: Pod) => matches(pattern, metadata.name);
  let running = items.filter((pod) => !pod.metadata.deletionTimestamp && (owned?.includes(pod) ?? true));
  // A member's pods are owned by that member's objects, not by the hub's.
  const member = items[0]?.metadata.annotations?.[NAME_LABEL];
  if (running.length === 0 && owned && member !== undefined)
    throw new Error(
      `the pods of the federated namespace ${namespace} belong to workloads in members: run the command with the kubeconfig of a member, such as ${member}`,
    );
  const wanted = owner ? `${owner.type}/${owner.name}` : (labelSelector ?? selection.select);
  if (node !== undefined) {
    const used = [...new Set(running.filter(isMatch).map(({ spec }) => spec.nodeName ?? ''))];
    const nodes = node.includes(',') ? node.split(',') : [pick(used, node, `node with a pod ${wanted}`, random)];
    running = running.filter(({ spec }) => nodes.includes(spec.nodeName ?? ''));
  }
  const subject = `running pod in ${namespace}${node === undefined ? '' : ` on ${node}`}`;
  if (labelSelector && running.length === 0) throw new Error(`no ${subject} matches ${wanted}`);
  const names = running.map(({ metadata }) => metadata.name);
  const chosen = running[names.indexOf(pick(names, pattern, subject, random))]!;
  const pods = what === 'pod' ? [chosen] : running.filter(isMatch);
  if (pods.length > podsMax) throw new Error(`${pods.length} pods match, but a fault can have at most ${podsMax}`);
  return pods;
}

/** Returns what a report shows of the pods, and a note for each listed node that has none of them. */
export function describePods(pods: readonly Pod[], { what, node }: PodSelection): FaultResult {
  const names = pods.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  const more = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : '';
  const listed = what === 'pods' && node?.includes(',') ? node.split(',') : [];
  const unused = listed.filter((one) => !pods.some(({ spec }) => spec.nodeName === one));
  return {
    target: names.length > 1 ? 'pods' : 'pod',
    name: names.slice(0, namesShownMax).join(', ') + more,
    messages: unused.map((one) => `no pod matches on node ${one}`),
  };
}

/** Reads the word after `pod` or `pods`. */
async function resolveName(
  client: Client,
  namespace: string,
  selection: PodSelection,
): Promise<{ namespace: string; pattern: string; labels?: string }> {
  const { select = '*' } = selection;
  if (select.includes('=')) return { namespace, pattern: '*', labels: select };
  const [prefix = '', pattern] = select.split(/\/(.*)/s);
  if (pattern === undefined) return { namespace, pattern: select };
  await refuseAmbiguous(client, namespace, selection, prefix, pattern);
  if (!/^[a-z0-9-]+$/.test(prefix)) throw new Error(`${JSON.stringify(prefix)} is not a namespace name`);
  return { namespace: prefix, pattern };
}

/** `pod deployment/app` is the pod `app` in the namespace `deployment`, unless the user may have meant a workload. */
async function refuseAmbiguous(
  client: Client,
  namespace: string,
  { what, select }: PodSelection,
  prefix: string,
  name: string,
): Promise<void> {
  const owner = findOwner(prefix, name);
  if (!owner || !(await ownerExists(client, namespace, owner))) return;
  const [ofOwner, ofName] = [
    { what, owner },
    { what, select: name, namespace: prefix },
  ].map(podSelectionText);
  throw new Error(
    `${what} ${select} means NAMESPACE/POD, but is also a ${owner.type}: write "${ofOwner}" or "${ofName}"`,
  );
}
