/** Stops a stack's service once all its pods have run once, so that no reboot or drain runs it again. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import { COPY_OF_ANNOTATION } from '../../schemas/federation/site-copies.js';
import { MANAGED_LABEL } from '../../schemas/federation/work.js';
import { controllerOf, type Deployment, keyOf, type Pod, type ReplicaSet } from '../../schemas/meta/object.js';
import { COMPLETED_PODS, RUN_ONCE_REPLICAS_MAX, runsOnce } from '../../schemas/stacks/pod-settings.js';
import { STOPPED_REPLICAS } from '../../schemas/stacks/service-actions.js';

const REVISION = 'deployment.kubernetes.io/revision';

/** Idempotent. Throws ServiceUnavailableError, after which the agent reports again. */
export async function recordCompletion(client: ResourceClient, pod: Pod): Promise<void> {
  const { namespace, uid, deletionTimestamp } = pod.metadata;
  const owner = controllerOf(pod);
  if (owner?.kind !== 'ReplicaSet' || deletionTimestamp) return;
  try {
    let recorded: ReplicaSet | undefined;
    await client.update<ReplicaSet>('replicasets.apps', keyOf(namespace, owner.name), owner.uid, (set) => {
      recorded = withCompleted(set, uid);
      return recorded === set ? undefined : recorded;
    });
    const parent = recorded && controllerOf(recorded);
    if (parent?.kind !== 'Deployment') return;
    await client.update<Deployment>('deployments.apps', keyOf(namespace, parent.name), parent.uid, (deployment) =>
      stopIfCompleted(deployment, recorded!),
    );
  } catch (error) {
    // The agent would take another error for a verdict on its pod.
    if (error instanceof StatusError && error.code < 500 && error.code !== 429) return;
    throw new ServiceUnavailableError((error as Error).message);
  }
}

/** Scaling starts a new generation, in which the pods of earlier runs do not count. */
function completedOf({ metadata }: ReplicaSet): string[] {
  const [generation, ...uids] = metadata.annotations?.[COMPLETED_PODS]?.split(' ') ?? [];
  return generation === String(metadata.generation) ? uids : [];
}

function withCompleted(set: ReplicaSet, uid: string): ReplicaSet {
  const [{ metadata }, uids] = [set, completedOf(set)];
  if (!runsOnce(set) || uids.includes(uid) || uids.length >= RUN_ONCE_REPLICAS_MAX) return set;
  const annotations = { ...metadata.annotations, [COMPLETED_PODS]: [metadata.generation, ...uids, uid].join(' ') };
  return { ...set, metadata: { ...metadata, annotations } };
}

/** Throws ServiceUnavailableError while it is unknown whether `set` is still the Deployment's newest. */
export function stopIfCompleted(deployment: Deployment, set: ReplicaSet): Deployment | undefined {
  const { metadata, spec, status } = deployment;
  const { replicas = 1 } = spec ?? {};
  // The original would scale a copy up again.
  const isCopy = (metadata.annotations?.[COPY_OF_ANNOTATION] ?? metadata.labels?.[MANAGED_LABEL]) !== undefined;
  if (!spec || isCopy || !runsOnce(deployment) || replicas === 0 || completedOf(set).length < replicas)
    return undefined;
  if (status?.observedGeneration !== metadata.generation)
    throw new ServiceUnavailableError(`the latest change of deployment ${metadata.name} has not been observed yet`);
  if (metadata.annotations?.[REVISION] !== set.metadata.annotations?.[REVISION] || set.spec?.replicas === 0)
    return undefined;
  const annotations = { ...metadata.annotations, [STOPPED_REPLICAS]: String(replicas) };
  return { ...deployment, metadata: { ...metadata, annotations }, spec: { ...spec, replicas: 0 } };
}
