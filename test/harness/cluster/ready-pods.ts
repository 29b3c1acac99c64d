/** Captures the fields that show whether a pod was replaced, moved or restarted. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ApiClient, Json } from './api-client.js';
import { succeeded } from '../../checks/faults/chaos/traffic/traffic.js';

export const podsPath = '/api/v1/namespaces/default/pods';
const deadlineMs = 120_000;

/** Waits until exactly `count` pods exist and are ready, and returns their identities by name. */
export async function readyPods(client: ApiClient, count: number): Promise<Record<string, unknown>> {
  for (const end = Date.now() + deadlineMs; ; await pause(500)) {
    const { body } = await succeeded(() => client.request('GET', podsPath));
    const ready = body.items.filter(({ status }: Json) => status?.containerStatuses?.[0]?.ready);
    if (ready.length === count && body.items.length === count) return Object.fromEntries(ready.map(identityOf));
    if (Date.now() > end) throw new Error(`${ready.length} of ${count} pods are ready`);
  }
}

/** Returns the pod's name, with its uid, node, container id and restart count. */
export function identityOf({ metadata, spec, status }: Json): [string, unknown] {
  const [{ containerID, restartCount }] = status.containerStatuses;
  return [metadata.name, [metadata.uid, spec.nodeName, containerID, restartCount]];
}
