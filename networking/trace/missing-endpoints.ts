/** Words why a Service has no ready endpoints, and how to fix that. Pure. */
import {
  assessService,
  describeUnreadyPod,
  type ServicePort,
  type ServiceReason,
} from '../../health/service-health.js';
import { formatLabels } from '../../schemas/meta/label-selector.js';
import type { Pod, Service } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import type { Explanation } from './failure-text.js';
import type { Step } from './trace-connection.js';
import { isSelected, type ServiceFacts } from './trace-facts.js';

/** Enough of a pod to suggest a fix for a selector. */
export type LabelledPod = { readonly metadata: Pick<Pod['metadata'], 'name' | 'labels'> };

export interface EndpointsGap {
  readonly reason: ServiceReason;
  readonly service: Service;
  readonly port: ServicePort | undefined;
  readonly selected: readonly Pod[];
  /** Other pods of the namespace. */
  readonly others: readonly LabelledPod[];
}

const NAMED_MAX = 3;

/** Returns undefined if the Service has a ready endpoint for `port`, or for any port if `port` is absent. */
export function explainMissingEndpoints(facts: ServiceFacts, port: ServicePort | undefined): Step | undefined {
  const { slices, service, pods, nowMs } = facts;
  if (!service) return undefined;
  const selected = pods.filter(({ metadata }) => isSelected(service, metadata.labels));
  const { serving, reason } = assessService({ service, slices, pods: selected, nowMs }, port);
  if (serving === 'all' || serving === 'some' || reason === 'ExternalName') return undefined;
  const gap = { reason, service, port, selected, others: pods };
  return { about: reason === 'PortNotNamed' ? 'port' : 'pods', ...explainEndpointsGap(gap) };
}

export function explainEndpointsGap(gap: EndpointsGap): Explanation {
  const { reason, service, selected } = gap;
  if (reason === 'NoSelector')
    return {
      says: 'the Service has no selector and no ready endpoints',
      remedy: "add a selector, or create an EndpointSlice whose kubernetes.io/service-name label is the Service's name",
    };
  if (reason === 'PortNotNamed') return explainUnnamedPort(gap);
  if (reason === 'EndpointsOutdated')
    return { says: 'the Service does not list its ready pods yet', remedy: 'try again in a moment' };
  if (selected.length === 0) return explainEmptySelection(gap.others, service.spec?.selector ?? {});
  const pods = selected.toSorted((a, b) => Number(hasEnded(a)) - Number(hasEnded(b)));
  const states = pods.slice(0, NAMED_MAX).map((pod) => `${pod.metadata.name}: ${describeUnreadyPod(pod)}`);
  return {
    says: `none of the ${pods.length} selected pods is ready (${states.join('; ')})`,
    remedy: `kubectl describe pod ${pods[0]!.metadata.name} -n ${service.metadata.namespace}`,
  };
}

const hasEnded = ({ status }: Pod): boolean => isTerminalPhase(status?.phase);

function explainUnnamedPort({ selected, port }: EndpointsGap): Explanation {
  const names = selected.flatMap(({ spec }) =>
    spec.containers.flatMap(({ ports = [] }) => ports.map(({ name }) => name)),
  );
  const known = [...new Set(names.filter(Boolean))].join(', ');
  const remedy = known
    ? `the containers' ports are named ${known}`
    : 'give a container port that name, or use a port number as targetPort';
  return { says: `no container has a port named ${port?.targetPort}`, remedy };
}

/** The usual cause is a typo, which the labels of the closest matching pod reveal. */
function explainEmptySelection(pods: readonly LabelledPod[], selector: Readonly<Record<string, string>>): Explanation {
  const relevant = ({ metadata }: LabelledPod) =>
    Object.entries(metadata.labels ?? {}).filter(([key]) => Object.hasOwn(selector, key));
  const closeness = (pod: LabelledPod) =>
    relevant(pod).reduce((sum, [key, value]) => sum + similarity(value, selector[key]!), 0);
  const nearest = pods.filter((pod) => relevant(pod).length > 0).toSorted((a, b) => closeness(b) - closeness(a))[0];
  const remedy = nearest
    ? `pod ${nearest.metadata.name} has ${formatLabels(Object.fromEntries(relevant(nearest)))}: fix the selector or these labels`
    : `no pod in this namespace has any of these label keys: check that the pod exists, and in which namespace`;
  return { says: `the selector ${formatLabels(selector)} matches no pod`, remedy };
}

/** From 0 to 1 for equal texts: the share of characters in their common prefix and suffix. */
function similarity(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  let [prefix, suffix] = [0, 0];
  while (prefix < shorter && a[prefix] === b[prefix]) prefix++;
  while (prefix + suffix < shorter && a.at(-1 - suffix) === b.at(-1 - suffix)) suffix++;
  return a === b ? 1 : (prefix + suffix) / Math.max(a.length, b.length);
}
