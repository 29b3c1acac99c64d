/** Captures the fields that show whether a pod was replaced, moved or restarted. */
import { eventually } from '../deadlines.js';
import type { ApiClient, Json } from './api-client.js';
import { succeeded } from './api-client.js';

export const podsPath = '/api/v1/namespaces/default/pods';

/** Waits until exactly `count` pods exist and are ready, and returns their identities by name. */
export async function readyPods(client: ApiClient, count: number): Promise<Record<string, unknown>> {
  const readIdentities = async (): Promise<Record<string, unknown>> => {
    const { body } = await succeeded(() => client.request('GET', podsPath));
    const ready = body.items.filter(({ status }: Json) => status?.containerStatuses?.[0]?.ready);
    if (ready.length === count && body.items.length === count) return Object.fromEntries(ready.map(identityOf));
    throw new Error(`${ready.length} of ${count} pods are ready`);
  };
  return eventually(readIdentities, { everyMs: 500 });
}

/** Returns the pod's name, with its uid, node, container id and restart count. */
export function identityOf({ metadata, spec, status }: Json): [string, unknown] {
  const [{ containerID, restartCount }] = status.containerStatuses;
  return [metadata.name, [metadata.uid, spec.nodeName, containerID, restartCount]];
}
