/** Explains why a Service has no ready endpoints, and how to fix that. Pure. */
import { containsLabels, formatLabels } from '../../schemas/meta/label-selector.js';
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
  const matches = ({ metadata }: Pod) =>
    Object.entries(selector).filter(([key, value]) => containsLabels({ [key]: value }, metadata.labels)).length;
  const hasKey = ({ metadata }: Pod) => Object.keys(selector).some((key) => metadata.labels?.[key] !== undefined);
  const nearest = pods.filter(hasKey).toSorted((a, b) => matches(b) - matches(a))[0];
  const remedy = nearest
    ? `pod ${nearest.metadata.name} has ${formatLabels(nearest.metadata.labels)}: fix the selector or these labels`
    : `no pod in this namespace has any of these label keys: check that the pod exists, and in which namespace`;
  return { about: 'pods', says: `the selector ${formatLabels(selector)} matches no pod`, remedy };
}

const isReady = ({ status }: Pod): boolean =>
  (status?.conditions ?? []).some(({ type, status: state }) => type === 'Ready' && state === 'True');

function stateOf({ status, metadata }: Pod): string {
  if (metadata.deletionTimestamp) return 'terminating';
  const waiting = status?.containerStatuses?.find(({ state }) => state?.waiting?.reason)?.state?.waiting?.reason;
  return waiting ?? (status?.phase === 'Running' ? 'readiness probe has not passed' : (status?.phase ?? 'Pending'));
}
