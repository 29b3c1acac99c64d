/**
 * The effective requests of a bound pod during an in-place resize (KEP-1287): the largest of its containers' desired,
 * allocated and actual totals. If the resize is infeasible, the desired total does not count.
 */
import { heldOf } from '../../../schemas/kinds/quota/pod-usage.js';
import type { Container, Pod } from '../../../schemas/meta/object.js';
import { compareQuantities } from '../../../schemas/meta/quantity.js';

type Requests = Readonly<Record<string, string>>;

/** The resources that the node agent has allocated and applied, for one container or for the whole pod. */
interface ResourceStatus {
  readonly name?: string;
  readonly allocatedResources?: Requests;
  readonly resources?: { readonly requests?: Requests };
}

/** Returns the pod with its effective requests at pod level. Without a resize, that is the same object. */
export function withEffectiveRequests(pod: Pod): Pod {
  const status = (pod.status ?? {}) as ResourceStatus & {
    containerStatuses?: readonly ResourceStatus[];
    initContainerStatuses?: readonly ResourceStatus[];
  };
  const { containerStatuses = [], initContainerStatuses = [] } = status;
  if (containerStatuses.length + initContainerStatuses.length === 0) return pod;
  const { containers, initContainers = [] } = pod.spec;
  const infeasible = isInfeasible(pod);
  const isResizing =
    differs(containers, containerStatuses, infeasible) || differs(initContainers, initContainerStatuses, infeasible);
  const own = pod.spec.resources?.requests;
  const whole = own && status.resources && effectiveRequests(pod.spec, status, infeasible);
  if (!isResizing && !whole) return pod;
  const requests = { ...(isResizing && heldOf(pod, 'requests')), ...(whole ?? own) };
  return { ...pod, spec: { ...pod.spec, resources: { ...pod.spec.resources, requests } } };
}

const isInfeasible = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible') === true;

const differs = (containers: readonly Container[], statuses: readonly ResourceStatus[], infeasible: boolean): boolean =>
  containers.some((container, i) => {
    // Fast path: the agent reports statuses in the order of the spec.
    const status =
      statuses[i]?.name === container.name ? statuses[i] : statuses.find(({ name }) => name === container.name);
    return status !== undefined && effectiveRequests(container, status, infeasible) !== undefined;
  });

/** Returns undefined if the requests in the spec apply unchanged. */
function effectiveRequests(
  { resources }: Pick<Container, 'resources'>,
  reported: ResourceStatus,
  infeasible: boolean,
): Requests | undefined {
  const requested = (resources?.requests ?? {}) as Requests;
  let counted: Record<string, string> | undefined;
  for (const amounts of [reported.allocatedResources, reported.resources?.requests]) {
    for (const name in amounts) {
      const amount = amounts[name]!;
      const known = (counted ?? requested)[name];
      if (amount === known) continue;
      const isFirst = infeasible && counted?.[name] === undefined;
      if (known !== undefined && !isFirst && compareQuantities(amount, known) <= 0) continue;
      counted = { ...(counted ?? (infeasible ? {} : requested)), [name]: amount };
    }
  }
  return counted && { ...requested, ...counted };
}
