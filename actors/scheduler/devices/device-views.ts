/** The scheduler's views of the objects of dynamic resource allocation. */
import type { IDeviceClassSpec, IDeviceTaintRuleSpec, IResourceSliceSpec } from '../../../schemas/api/resource-v1.js';
import {
  DEVICE_CLASSES,
  EXTENDED_RESOURCES,
  generatedClaimOf,
  podClaimsOf,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
  resourcesOfClass,
  TAINT_RULES,
  usesClaims,
} from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { keyOf, type ObjectKey, type Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';

export interface DeviceClass extends IDeviceClassSpec {
  readonly name: string;
  /** RFC 3339, so string order is time order. */
  readonly created: string;
}

export interface Slice extends IResourceSliceSpec {
  readonly name: string;
}

export interface DeviceViews {
  /** Indexed by `uid`. */
  readonly claims: View<ResourceClaim>;
  /** Indexed by the extended `resource` that a class provides. */
  readonly classes: View<DeviceClass>;
  /** Indexed by `pool` ID, and by `node`, which is empty unless the slice is local to one node. */
  readonly slices: View<Slice>;
  readonly taintRules: View<IDeviceTaintRuleSpec>;
  /** Unfinished pods that have claims or may need one. Indexed by `claim` key. */
  readonly pods: View<Pod>;
}

export const poolIdOf = ({ driver, pool }: Slice): string => `${driver}/${pool.name}`;

const claimsView: ViewSpec<ResourceClaim> = {
  type: RESOURCE_CLAIMS,
  project: (claim) => claim,
  indexes: { uid: ({ metadata }) => [metadata.uid] },
};

const classesView: ViewSpec<DeviceClass> = {
  type: DEVICE_CLASSES,
  project: ({ metadata, spec }) => ({
    ...(spec as IDeviceClassSpec),
    name: metadata.name,
    created: metadata.creationTimestamp,
  }),
  indexes: { resource: ({ name, extendedResourceName }) => resourcesOfClass(name, extendedResourceName) },
};

const slicesView: ViewSpec<Slice> = {
  type: RESOURCE_SLICES,
  project: ({ metadata, spec }) => ({ ...(spec as IResourceSliceSpec), name: metadata.name }),
  indexes: { pool: (slice) => [poolIdOf(slice)], node: ({ nodeName = '' }) => [nodeName] },
};

const taintRulesView: ViewSpec<IDeviceTaintRuleSpec> = {
  type: TAINT_RULES,
  project: ({ spec }) => spec as IDeviceTaintRuleSpec,
};

const hasExtendedResources = ({ spec: { containers, initContainers = [] } }: Pod): boolean =>
  [...containers, ...initContainers].some(({ resources }) =>
    Object.keys(resources?.requests ?? {}).some((name) => name.includes('/')),
  );

function claimKeysOf(pod: Pod): ObjectKey[] {
  const names = podClaimsOf(pod).flatMap(({ name }) => name ?? []);
  if (hasExtendedResources(pod)) names.push(generatedClaimOf(pod, EXTENDED_RESOURCES).name);
  return [...new Set(names)].map((name) => keyOf(pod.metadata.namespace, name));
}

const podsView: ViewSpec<Pod> = {
  type: 'pods',
  readsSummaries: true,
  project(object) {
    const pod = object as Pod;
    return !isTerminalPhase(pod.status?.phase) && (usesClaims(pod) || hasExtendedResources(pod)) ? pod : undefined;
  },
  indexes: { claim: claimKeysOf },
};

export async function openDeviceViews(views: Views): Promise<DeviceViews> {
  const [claims, classes, slices, taintRules, pods] = await Promise.all([
    views.of(claimsView),
    views.of(classesView),
    views.of(slicesView),
    views.of(taintRulesView),
    views.of(podsView),
  ]);
  return { claims, classes, slices, taintRules, pods };
}
