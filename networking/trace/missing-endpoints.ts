/** Explains why a Service has no ready endpoints, and how to fix that. Pure. */
import { formatLabels } from '../../schemas/meta/label-selector.js';
import type { Pod, Service } from '../../schemas/meta/object.js';
import type { Step } from './trace-connection.js';
import { isSelected, type TraceFacts } from './trace-facts.js';

type Port = NonNullable<NonNullable<Service['spec']>['ports']>[number];

const NAMED_MAX = 3;

/** Returns undefined if the Service has a ready endpoint for `port`, or for any port if `port` is absent. */
export function explainMissingEndpoints(facts: TraceFacts, port: Port | undefined): Step | undefined {
  const { slices, service, pods, target } = facts;
  const isServed = slices.some(
    (slice) =>
      (slice.endpoints ?? []).some(({ conditions }) => conditions?.ready !== false) &&
      (!port ||
        (slice.ports ?? []).some((slicePort) => (slicePort.name ?? '') === (port.name ?? '') && slicePort.port)),
  );
  if (isServed) return undefined;
  const selector = service?.spec?.selector ?? {};
  if (Object.keys(selector).length === 0) {
    const remedy =
      "add a selector, or create an EndpointSlice whose kubernetes.io/service-name label is the Service's name";
    return { about: 'pods', says: 'the Service has no selector and no ready endpoints', remedy };
  }
  const selected = pods.filter(({ metadata }) => isSelected(service, metadata.labels));
  if (selected.length === 0) return explainEmptySelection(facts, selector);
  const ready = selected.filter(isReady);
  if (ready.length === 0) {
    const states = selected.slice(0, NAMED_MAX).map((pod) => `${pod.metadata.name}: ${stateOf(pod)}`);
    const says = `none of the ${selected.length} selected pods is ready (${states.join('; ')})`;
    return { about: 'pods', says, remedy: `kubectl describe pod ${selected[0]!.metadata.name} -n ${target.namespace}` };
  }
  const names = ready.flatMap(({ spec }) =>
    spec?.containers.flatMap(({ ports = [] }) => ports.map(({ name }) => name)),
  );
  const known = [...new Set(names.filter(Boolean))].join(', ');
  const remedy = known
    ? `the containers' ports are named ${known}`
    : 'give a container port that name, or use a port number as targetPort';
  return { about: 'port', says: `no container has a port named ${port?.targetPort}`, remedy };
}

/** The usual cause is a typo, which the labels of the closest matching pod reveal. */
function explainEmptySelection({ pods }: TraceFacts, selector: Readonly<Record<string, string>>): Step {
  const relevant = ({ metadata }: Pod) =>
    Object.entries(metadata.labels ?? {}).filter(([key]) => Object.hasOwn(selector, key));
  const closeness = (pod: Pod) =>
    relevant(pod).reduce((sum, [key, value]) => sum + similarity(value, selector[key]!), 0);
  const nearest = pods.filter((pod) => relevant(pod).length > 0).toSorted((a, b) => closeness(b) - closeness(a))[0];
  const remedy = nearest
    ? `pod ${nearest.metadata.name} has ${formatLabels(Object.fromEntries(relevant(nearest)))}: fix the selector or these labels`
    : `no pod in this namespace has any of these label keys: check that the pod exists, and in which namespace`;
  return { about: 'pods', says: `the selector ${formatLabels(selector)} matches no pod`, remedy };
}

/** From 0 to 1 for equal texts: the share of characters in their common prefix and suffix. */
function similarity(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  let [prefix, suffix] = [0, 0];
  while (prefix < shorter && a[prefix] === b[prefix]) prefix++;
  while (prefix + suffix < shorter && a.at(-1 - suffix) === b.at(-1 - suffix)) suffix++;
  return a === b ? 1 : (prefix + suffix) / Math.max(a.length, b.length);
}

const isReady = ({ status }: Pod): boolean =>
  (status?.conditions ?? []).some(({ type, status: state }) => type === 'Ready' && state === 'True');

function stateOf({ status, metadata }: Pod): string {
  if (metadata.deletionTimestamp) return 'terminating';
  const waiting = status?.containerStatuses?.find(({ state }) => state?.waiting?.reason)?.state?.waiting?.reason;
  return waiting ?? (status?.phase === 'Running' ? 'readiness probe has not passed' : (status?.phase ?? 'Pending'));
}
