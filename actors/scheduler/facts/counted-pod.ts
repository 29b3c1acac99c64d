/** A bound pod as it counts while its containers are resized (KEP-1287): the larger of what a container asks for and what it still has; where the resize is infeasible, what it has. Pure. */
import type { Container, Pod } from '../../../schemas/meta/object.js';
import { compareQuantities } from '../../../schemas/meta/quantity.js';

type Requests = Readonly<Record<string, string>>;

/** What the node's agent has set aside, and what it has put into effect: for a container, or, in the pod's status, for all of them together. */
interface ResourceStatus {
  readonly name?: string;
  readonly allocatedResources?: Requests;
  readonly resources?: { readonly requests?: Requests };
}

/** The same pod, mostly: of pods that nobody resizes nothing is made. */
export function asItCounts(pod: Pod): Pod {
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
    // The agent reports them in the order of the spec.
    const status =
      statuses[i]?.name === container.name ? statuses[i] : statuses.find(({ name }) => name === container.name);
    const requests = status && effectiveRequests(container, status, infeasible);
    if (!requests) continue;
    counted ??= [...containers];
    counted[i] = { ...container, resources: { ...container.resources, requests } } as Container;
  }
  return counted ?? containers;
}

/** Undefined: as its spec says. */
function effectiveRequests(
  { resources }: Pick<Container, 'resources'>,
  reported: ResourceStatus,
  infeasible: boolean,
): Requests | undefined {
  const requested = (resources?.requests ?? {}) as Requests;
  let counted: Record<string, string> | undefined;
  for (const had of [reported.allocatedResources, reported.resources?.requests]) {
    for (const name in had) {
      const amount = had[name]!;
      const known = (counted ?? requested)[name];
      if (amount === known) continue;
      const isFirst = infeasible && counted?.[name] === undefined;
      if (known !== undefined && !isFirst && compareQuantities(amount, known) <= 0) continue;
      counted = { ...(counted ?? (infeasible ? {} : requested)), [name]: amount };
    }
  }
  return counted && { ...requested, ...counted };
}
