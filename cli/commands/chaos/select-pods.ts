/** Finds the targets of a fault in the user's own application. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { matches, pick } from '../../../runtime/admin/selector.js';
import type { Pod } from '../../../schemas/meta/object.js';

export interface PodSelection {
  /** `pod` is one random match, and `pods` is all matches. */
  readonly what: 'pod' | 'pods';
  /** A name or pattern, which may begin with `NAMESPACE/`, or a label selector such as `app=web`. */
  readonly select: string;
  /** Names with commas between them, or a pattern for one random node among those with a match. */
  readonly node?: string | undefined;
}

/** Returns running pods. Throws a one-line Error if none matches. */
export async function selectPods(
  client: Pick<ClusterClient, 'get'>,
  defaultNamespace: string,
  { what, select, node }: PodSelection,
  random: { next(): number },
): Promise<Pod[]> {
  const labelSelector = select.includes('=') ? select : undefined;
  const slash = labelSelector ? -1 : select.indexOf('/');
  const namespace = slash < 0 ? defaultNamespace : select.slice(0, slash);
  if (!/^[a-z0-9-]+$/.test(namespace)) throw new Error(`${JSON.stringify(namespace)} is not a namespace name`);
  const query = { labelSelector, fieldSelector: 'status.phase=Running' };
  const { items } = await client.get<{ items: Pod[] }>(`/api/v1/namespaces/${namespace}/pods`, query);
  const pattern = labelSelector ? '*' : select.slice(slash + 1);
  const isMatch = ({ metadata }: Pod) => matches(pattern, metadata.name);
  let running = items.filter(({ metadata }) => !metadata.deletionTimestamp);
  if (node !== undefined) {
    const used = [...new Set(running.filter(isMatch).map(({ spec }) => spec.nodeName ?? ''))];
    const nodes = node.includes(',') ? node.split(',') : [pick(used, node, `node with a pod ${select}`, random)];
    running = running.filter(({ spec }) => nodes.includes(spec.nodeName ?? ''));
  }
  const subject = `running pod in ${namespace}${node === undefined ? '' : ` on ${node}`}`;
  if (labelSelector && running.length === 0) throw new Error(`no ${subject} matches ${select}`);
  const names = running.map(({ metadata }) => metadata.name);
  const chosen = running[names.indexOf(pick(names, pattern, subject, random))]!;
  return what === 'pod' ? [chosen] : running.filter(isMatch);
}
