/** Small queries about a pod that several components of the agent share. Pure. */
import type { Container, ContainerStatus, Pod, PodStatus } from '../../schemas/meta/object.js';

export type ContainerKind = 'init' | 'main' | 'ephemeral';

/** A restartable init container (KEP-753). */
export function isSidecar(container: { restartPolicy?: string }): boolean {
  return container.restartPolicy === 'Always';
}

function kindOfContainer(pod: Pod, name: string): ContainerKind | undefined {
  if (pod.spec.containers.some((container) => container.name === name)) return 'main';
  if (pod.spec.initContainers?.some((container) => container.name === name)) return 'init';
  if (pod.spec.ephemeralContainers?.some((container) => container.name === name)) return 'ephemeral';
  return undefined;
}

export function containerNamed(pod: Pod, name: string): Container | undefined {
  return (
    pod.spec.containers.find((container) => container.name === name) ??
    pod.spec.initContainers?.find((container) => container.name === name) ??
    (pod.spec.ephemeralContainers?.find((container) => container.name === name) as Container | undefined)
  );
}

/** Returns the names of all containers, init containers first, as Kubernetes lists them in messages. */
export function namesOfContainers(pod: Pod): string[] {
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers, ...(pod.spec.ephemeralContainers ?? [])].map(
    (container) => container.name,
  );
}

/** `name_namespace(uid)`: how the kubelet names a pod in messages. */
export function podText(pod: Pod): string {
  return `${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})`;
}

/** The `involvedObject.fieldPath` of a container's events. */
export function fieldPathOf(pod: Pod, name: string): string {
  const kind = kindOfContainer(pod, name);
  const list =
    kind === 'init' ? 'spec.initContainers' : kind === 'ephemeral' ? 'spec.ephemeralContainers' : 'spec.containers';
  return `${list}{${name}}`;
}

/** The grace period in seconds: the deletion's if set, otherwise the spec's. At least 1, as in the kubelet. */
export function graceSecondsOf(pod: Pod): number {
  const seconds = pod.metadata.deletionTimestamp
    ? (pod.metadata.deletionGracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds)
    : pod.spec.terminationGracePeriodSeconds;
  return Math.max(1, seconds ?? 30);
}

/** Whether the restart policy restarts this container after it exited with `exitCode`. */
export function restartsAfter(pod: Pod, container: Container, kind: ContainerKind, exitCode: number): boolean {
  if (kind === 'ephemeral') return false;
  if (restartRule(container, exitCode) !== undefined) return true;
  const own = container.restartPolicy as string | undefined;
  if (own === 'Always') return true;
  const policy = own ?? pod.spec.restartPolicy ?? 'Always';
  if (policy === 'Never') return false;
  if (kind === 'init' || policy === 'OnFailure') return exitCode !== 0;
  return true;
}

/**
 * Returns the action of the first matching entry of `restartPolicyRules` (KEP-5307): `Restart` or
 * `RestartAllContainers`. Rules apply only if the container has its own restartPolicy.
 */
export function restartRule({ restartPolicy, restartPolicyRules }: Container, exitCode: number): string | undefined {
  if (restartPolicy === undefined) return undefined;
  return restartPolicyRules?.find(({ exitCodes }) => {
    const isListed = exitCodes?.values?.includes(exitCode) ?? false;
    return exitCodes?.operator === 'NotIn' ? !isListed : isListed;
  })?.action;
}

/** Returns the statuses of a pod's regular, init and ephemeral containers. */
export function allContainerStatuses(podStatus: PodStatus | undefined): readonly ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = podStatus ?? {};
  return [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses] as ContainerStatus[];
}

/**
 * Returns a container's reported status if it is terminated. For a container that cannot restart, this stays valid
 * after the container has been removed.
 */
export function findTerminatedStatus(podStatus: PodStatus | undefined, name: string): ContainerStatus | undefined {
  return allContainerStatuses(podStatus).find((status) => status.name === name && status.state?.terminated);
}
