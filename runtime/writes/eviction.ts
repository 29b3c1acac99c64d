/** API-initiated eviction: a deletion that plugins may deny, based on the pod's current state. */
import { NotFoundError, StatusError } from '../../schemas/errors.js';
import { eviction as limits } from '../../schemas/limits.js';
import type { Evict, Written } from '../../schemas/messages/resource.js';
import { type KubeObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import type { ObjectVersion } from '../host/resource-host.js';
import type { MatchingPlugins } from './admission.js';
import { withHolds } from './holds.js';
import type { AdmissionRequest, Hold } from './admission-plugin.js';
import type { ResourceClient } from './resource-client.js';

export interface EvictionDependencies {
  readonly cluster: ResourceClient;
  /** A fenced read. */
  readonly readPod: () => Promise<ObjectVersion | undefined>;
  readonly send: (message: Evict) => Promise<Written>;
}

const isConflict = (error: unknown): boolean => error instanceof StatusError && error.reason === 'Conflict';

/** `request` must already have been admitted. Throws StatusError. */
export async function evictPod(
  request: AdmissionRequest,
  { reserve }: MatchingPlugins,
  message: Evict,
  { cluster, readPod, send }: EvictionDependencies,
): Promise<Written> {
  const { name } = splitKey(request.key);
  for (let tries = 1; ; tries++) {
    const pod = await readPod();
    if (!pod) throw new NotFoundError({ group: '', resource: 'pods', name });
    const holds: Hold[] = reserve.map((plugin) => plugin.reserve!({ ...request, oldObject: pod.object }, cluster));
    const dependsOnVersion = () => holds.some((hold) => hold.dependsOnVersion);
    try {
      return await withHolds(async (taken) => {
        for (const hold of holds) await taken.acquire(hold);
        return taken.send(() => send(dependsOnVersion() ? withSeenVersion(message, pod) : message));
      });
    } catch (error) {
      // Retry, because the pod may have started running and would then count against its budget.
      const isOver = message.preconditions.resourceVersion || tries === limits.triesMax;
      if (!dependsOnVersion() || !isConflict(error) || isOver) throw error;
    }
  }
}

function withSeenVersion(message: Evict, { resourceVersion }: ObjectVersion): Evict {
  const { preconditions } = message;
  return {
    ...message,
    preconditions: { ...preconditions, resourceVersion: preconditions.resourceVersion || resourceVersion },
  };
}

/** Builds the Eviction that plugins see if no client sent one. */
export function evictionOf(key: ObjectKey, { preconditions, gracePeriodSeconds }: Evict): KubeObject {
  const { namespace, name } = splitKey(key);
  const metadata = { name, namespace, uid: '', resourceVersion: '', creationTimestamp: '' };
  return { apiVersion: 'policy/v1', kind: 'Eviction', metadata, deleteOptions: { preconditions, gracePeriodSeconds } };
}
