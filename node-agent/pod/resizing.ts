/**
 * In-place pod resize (KEP-1287): compares the resources that containers have with those that their spec requests.
 * Pure.
 */
import { type Amounts, podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { compareQuantities } from '../../schemas/meta/quantity.js';
import { containerNamed } from './pod-facts.js';
import { isRunning, type ObservedContainer, type PodObservation } from './pod-observation.js';
import { runtimeLabels } from './runtime-labels.js';
import { readContainerResources } from '../../migrations/readers/node-agent/pod/unlabeled-resources.js';

type Resources = NonNullable<Container['resources']>;

export interface Resizing {
  /** The resources that the container has until the resize is applied. */
  readonly has: Resources;
  /** Which resources (`cpu`, `memory`) have changed. The container's resizePolicy applies to these. */
  readonly changed: readonly string[];
}

/** Returns a container's effective resources. Pod-level limits apply where it has no limit of its own. */
function effective({ spec }: Pod, { resources = {} }: Container): Resources {
  const { cpu, memory } = spec.resources?.limits ?? {};
  if (cpu === undefined && memory === undefined) return resources;
  const whole = { ...(cpu !== undefined && { cpu }), ...(memory !== undefined && { memory }) };
  return { ...resources, limits: { ...whole, ...resources.limits } };
}

/** Serializes the resources applied to a container. */
export const resourcesText = (pod: Pod, container: Container): string => JSON.stringify(effective(pod, container));

/** Whether the spec is unchanged since creation. A fast path, since most pods are never resized. */
const isUnchanged = ({ metadata }: Pod): boolean => (metadata.generation ?? 1) === 1;

/** Returns the pending resize of a running container, if any. */
export function resizingOf(
  pod: Pod,
  container: Container,
  observed: ObservedContainer | undefined,
): Resizing | undefined {
  if (isUnchanged(pod) || !isRunning(observed)) return undefined;
  const given = observed?.resources ?? observed?.current.labels[runtimeLabels.resources];
  if (given === resourcesText(pod, container)) return undefined;
  const { actual, isCertain } = readContainerResources(given, () => reportedResources(pod, container));
  const others = namesThatDiffer(effective(pod, container), actual);
  if (others.length === 0 && isCertain) return undefined;
  const own = ownOf(actual, container);
  const ownChanges = namesThatDiffer(container.resources ?? {}, own);
  // A pod-level limit that the container lacks is added without a restart.
  return { has: own, changed: others.filter((name) => ownChanges.includes(name) || actual.limits?.[name]) };
}

const namesThatDiffer = ({ limits, requests }: Resources, actual: Resources): readonly string[] =>
  ['cpu', 'memory'].filter(
    (name) => !isSame(limits?.[name], actual.limits?.[name]) || !isSame(requests?.[name], actual.requests?.[name]),
  );

/** Drops the limits inherited from the pod, which are reported at pod level. */
function ownOf(actual: Resources, { resources }: Container): Resources {
  if (!actual.limits) return actual;
  const own = Object.entries(actual.limits).filter(([name]) => resources?.limits?.[name] !== undefined);
  const { limits: _, ...others } = actual;
  return own.length > 0 ? { ...others, limits: Object.fromEntries(own) } : others;
}

function reportedResources({ status }: Pod, { name, resources = {} }: Container): Resources {
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  return statuses.find((candidate) => candidate.name === name)?.resources ?? resources;
}

const isSame = (a: string | number | undefined, b: string | number | undefined): boolean =>
  a === b || (a !== undefined && b !== undefined && compareQuantities(a, b) === 0);

/** Returns undefined if all containers have their allocated resources. */
export function resizeInProgress(pod: Pod, seen: PodObservation): { reason?: string; message?: string } | undefined {
  if (isUnchanged(pod)) return undefined;
  const { containers, initContainers = [] } = pod.spec;
  const resized = [...initContainers, ...containers].filter((container) =>
    resizingOf(pod, container, seen.containers.get(container.name)),
  );
  if (resized.length === 0) return undefined;
  const message = resized.map(({ name }) => seen.containers.get(name)?.resizeError).find(Boolean);
  return message ? { reason: 'Error', message } : {};
}

/** Returns the pod with the resources of an earlier version of it. */
export const withResourcesOf = (pod: Pod, earlier: Pod): Pod =>
  withResources(
    pod,
    earlier.spec.resources,
    ({ name, resources }) => containerNamed(earlier, name)?.resources ?? resources,
  );

/**
 * Returns a pod that an earlier agent ran with its previous resources, if it has requested more since. Whether the
 * increase fits is decided after all pods have been admitted.
 */
export function withAllocatedResources(pod: Pod): Pod {
  if (isUnchanged(pod)) return pod;
  const whole = pod.spec.resources && (pod.status?.resources ?? pod.spec.resources);
  const before = withResources(pod, whole, (container) => reportedResources(pod, container));
  const previous: Amounts = podRequests(before.spec);
  const asks = Object.entries(podRequests(pod.spec));
  return asks.some(([name, amount]) => amount > (previous[name] ?? 0)) ? before : pod;
}

function withResources(
  pod: Pod,
  whole: Resources | undefined,
  resourcesOf: (container: Container) => Resources | undefined,
): Pod {
  const all = (containers: Container[]) =>
    containers.map((container) => ({ ...container, resources: resourcesOf(container) }));
  const { resources: _, containers, initContainers, ...others } = pod.spec;
  const spec = {
    ...others,
    containers: all(containers),
    ...(initContainers && { initContainers: all(initContainers) }),
    ...(whole && { resources: whole }),
  };
  return { ...pod, spec } as Pod;
}
