/**
 * The effective requests of a bound pod during an in-place resize (KEP-1287): for each container, the larger of its
 * spec and its current allocation. If the resize is infeasible, only the current allocation counts.
 */
import type { Container, Pod } from '../../../schemas/meta/object.js';
import { compareQuantities } from '../../../schemas/meta/quantity.js';

type Requests = Readonly<Record<string, string>>;

/** The resources that the node agent has allocated and applied, for one container or for the whole pod. */
interface ResourceStatus {
  readonly name?: string;
  readonly allocatedResources?: Requests;
  readonly resources?: { readonly requests?: Requests };
}

/** Returns the pod with its effective requests. Usually that is the same object, so other pods cost no allocation. */
export function withEffectiveRequests(pod: Pod): Pod {
  const status = (pod.status ?? {}) as ResourceStatus & {
    containerStatuses?: readonly ResourceStatus[];
    initContainerStatuses?: readonly ResourceStatus[];
  };
  const { containerStatuses = [], initContainerStatuses = [] } = status;
  if (containerStatuses.length + initContainerStatuses.length === 0) return pod;
  const { containers, initContainers } = pod.spec;
  const infeasible = isInfeasible(pod);
  const counted = effectiveContainers(containers, containerStatuses, infeasible);
  const countedInit = initContainers && effectiveContainers(initContainers, initContainerStatuses, infeasible);
  const whole = pod.spec.resources?.requests && status.resources && effectiveRequests(pod.spec, status, infeasible);
  if (counted === containers && countedInit === initContainers && !whole) return pod;
  const spec = {
    ...pod.spec,
    containers: counted,
    ...(countedInit ? { initContainers: countedInit } : {}),
    ...(whole ? { resources: { ...pod.spec.resources, requests: whole } } : {}),
  };
  return { ...pod, spec };
}

const isInfeasible = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible') === true;

function effectiveContainers(
  containers: Container[],
  statuses: readonly ResourceStatus[],
  infeasible: boolean,
): Container[] {
  let counted: Container[] | undefined;
  for (let i = 0; i < containers.length; i++) {
    const container = containers[i]!;
    // Fast path: the agent reports statuses in the order of the spec.
    const status =
      statuses[i]?.name === container.name ? statuses[i] : statuses.find(({ name }) => name === container.name);
    const requests = status && effectiveRequests(container, status, infeasible);
    if (!requests) continue;
    counted ??= [...containers];
    counted[i] = { ...container, resources: { ...container.resources, requests } } as Container;
  }
  return counted ?? containers;
}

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
