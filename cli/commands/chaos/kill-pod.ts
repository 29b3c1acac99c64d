/** `kill pod`: a fault in the user's own application. It needs only the permissions to list and delete pods. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { pick } from '../../../runtime/admin/selector.js';
import type { FaultResult } from '../../../schemas/chaos/faults-api.js';
import type { Pod } from '../../../schemas/meta/object.js';

/** With 0, the pod would be replaced while its containers still run, which a StatefulSet must not allow. */
const gracePeriodSeconds = 1;

/**
 * Deletes one running pod. `select` is a name or pattern, or a label selector such as `app=web`. A name may begin with
 * `NAMESPACE/`. Throws a one-line Error if no pod matches.
 */
export async function killPod(
  client: Pick<ClusterClient, 'get' | 'json'>,
  defaultNamespace: string,
  select: string,
  random: { next(): number },
): Promise<FaultResult> {
  const labelSelector = select.includes('=') ? select : undefined;
  const slash = labelSelector ? -1 : select.indexOf('/');
  const namespace = slash < 0 ? defaultNamespace : select.slice(0, slash);
  if (!/^[a-z0-9-]+$/.test(namespace)) throw new Error(`${JSON.stringify(namespace)} is not a namespace name`);
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const { items } = await client.get<{ items: Pod[] }>(pods, { labelSelector, fieldSelector: 'status.phase=Running' });
  const running = items.filter(({ metadata }) => !metadata.deletionTimestamp);
  if (labelSelector && running.length === 0) throw new Error(`no running pod in ${namespace} matches ${select}`);
  const names = running.map(({ metadata }) => metadata.name);
  const name = pick(names, labelSelector ? '*' : select.slice(slash + 1), `running pod in ${namespace}`, random);
  const { uid } = running[names.indexOf(name)]!.metadata;
  await client.json('DELETE', `${pods}/${name}`, { body: { gracePeriodSeconds, preconditions: { uid } } });
  return { target: 'pod', name: `${namespace}/${name}`, messages: [`pod ${namespace}/${name} deleted`] };
}
