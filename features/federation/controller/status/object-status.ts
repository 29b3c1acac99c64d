/** The status at the hub of an object other than a workload, from those in its reachable members. Pure. */
import { countOf } from '../../../../health/replica-counts.js';
import { isJsonObject } from '../../../../schemas/patch/json-value.js';
import { AUTOSCALER_TYPE } from '../hub-views.js';
import type { Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import { conditionIn } from './member-progress.js';

type Status = Readonly<Record<string, unknown>>;

const ADDRESSES_MAX = 32;
const BUDGET_COUNTS = ['currentHealthy', 'desiredHealthy', 'disruptionsAllowed', 'expectedPods'];

const sums = (statuses: readonly Status[], fields: readonly string[]): Status =>
  Object.fromEntries(fields.map((field) => [field, statuses.reduce((sum, one) => sum + countOf(one[field]), 0)]));

/**
 * Returns undefined to leave the status as it is. `works` are those of the reachable members, and `isApplied` says
 * whether all of them have the current version.
 */
export function objectStatusOf(
  { type, kind, object }: Source,
  works: readonly WorkItem[],
  isApplied: boolean,
): Status | undefined {
  const statuses = works.map((work) => work.object?.status).filter((status) => status !== undefined);
  const [first] = statuses;
  if (!first) return undefined;
  const observedGeneration = isApplied ? object.metadata.generation : object['status']?.observedGeneration;
  switch (type) {
    case 'services':
    case 'ingresses.networking.k8s.io':
      return { loadBalancer: addressesOf(statuses) };
    case 'persistentvolumeclaims': {
      // A claim that waits for its first consumer is bound only where the pods are.
      const { phase, capacity, accessModes } = statuses.find((status) => status['phase'] === 'Bound') ?? first;
      return { phase, capacity, accessModes };
    }
    case 'poddisruptionbudgets.policy':
      return { ...sums(statuses, BUDGET_COUNTS), observedGeneration };
    case AUTOSCALER_TYPE:
      return {
        ...(statuses.find(hasScalingProblem) ?? first),
        ...sums(statuses, ['currentReplicas', 'desiredReplicas']),
        observedGeneration,
      };
    default:
      // The hub's own controller writes the statuses of the Gateway API.
      if (!kind.custom || !kind.namespaced || kind.group === 'gateway.networking.k8s.io') return undefined;
      return isApplied && kind.subresources.some(({ name }) => name === 'status')
        ? customStatusOf(works, observedGeneration)
        : undefined;
  }
}

function hasScalingProblem({ conditions }: Status): boolean {
  const isProblem = (one: unknown): boolean =>
    isJsonObject(one) &&
    (one['reason'] === 'TooManyReplicas' || (one['type'] !== 'ScalingLimited' && one['status'] === 'False'));
  return Array.isArray(conditions) && conditions.some(isProblem);
}

function addressesOf(statuses: readonly Status[]): object {
  const all = statuses.flatMap(({ loadBalancer }) =>
    isJsonObject(loadBalancer) ? (loadBalancer['ingress'] ?? []) : [],
  );
  const unique = new Map(all.map((address) => [JSON.stringify(address), address]));
  return unique.size > 0 ? { ingress: [...unique.values()].slice(0, ADDRESSES_MAX) } : {};
}

/** Copies the status of a member that is not ready, if there is one, with the hub's generation in place of its own. */
export function customStatusOf(works: readonly WorkItem[], generation: number): Status | undefined {
  const isReady = ({ object: { generation: own, status } = {} }: WorkItem) =>
    status !== undefined &&
    Number(status['observedGeneration'] ?? own) === own &&
    (conditionIn(status, 'Ready')?.status ?? 'True') === 'True';
  const { generation: own, status } = (works.find((work) => !isReady(work)) ?? works[0])?.object ?? {};
  if (!status) return undefined;
  const translate = (part: unknown): unknown => {
    if (!isJsonObject(part) || !('observedGeneration' in part)) return part;
    const seen = Number(part['observedGeneration']) === own ? generation : generation - 1;
    // Argo Rollouts reports it as a string.
    return { ...part, observedGeneration: typeof part['observedGeneration'] === 'string' ? String(seen) : seen };
  };
  const { conditions } = status;
  return {
    ...(translate(status) as Status),
    ...(Array.isArray(conditions) && { conditions: conditions.map(translate) }),
  };
}
