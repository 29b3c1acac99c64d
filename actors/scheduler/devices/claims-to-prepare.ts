/** Decides which claims a node may prepare for a pod. Pure. */
import { EXTENDED_RESOURCES, podClaimsOf } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { IDeviceRequestAllocationResult } from '../../../schemas/api/resource-v1.js';
import {
  type AllocatedClaim,
  type AllocatedDevice,
  type ContainerClaim,
  devicesKey,
  type PodClaims,
} from '../../../schemas/messages/prepared-claims.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { DeviceState } from './device-state.js';
import { type DeviceUse, idOfResult } from './device-usage.js';
import type { NodeSurvey } from './node-survey.js';
import { findClaim, isReservedFor } from './pod-needs.js';
import { Trial } from './trial.js';

/** Returns a device of the claim that is not free beside those uses by other claims for which `counts` is true. */
export function findConflict(
  { usage, inventory }: DeviceState,
  { uid, devices }: AllocatedClaim,
  counts: (use: DeviceUse) => boolean,
): AllocatedDevice | undefined {
  const usesOf = (id: string) => {
    const uses = usage.all(id).filter((use) => use.claim !== uid && counts(use));
    return [...new Map(uses.map((use) => [`${use.claim} ${use.result.request}`, use])).values()];
  };
  const trial = new Trial(usesOf);
  return devices.find((result) => {
    if (result.adminAccess) return false;
    const id = idOfResult(result);
    const device = inventory.pool(`${result.driver}/${result.pool}`)?.devices.find((each) => each.id === id);
    return device ? !trial.isFree(device, result.consumedCapacity) : !result.shareID && usesOf(id).length > 0;
  });
}

function allocatedDeviceOf(result: IDeviceRequestAllocationResult): AllocatedDevice {
  const { request, driver, pool, device, adminAccess, shareID, consumedCapacity } = result;
  const optional = { ...(adminAccess && { adminAccess }), ...(shareID && { shareID }) };
  return { request, driver, pool, device, ...optional, ...(consumedCapacity && { consumedCapacity }) };
}

/** `uids` has each claim's UID by its entry in the pod. */
function containerClaimsOf({ spec, status }: Pod, uids: ReadonlyMap<string, string>): ContainerClaim[] {
  const named = [...(spec.initContainers ?? []), ...spec.containers].flatMap(({ name: container, resources }) =>
    (resources?.claims ?? []).map(({ name, request }) => ({ container, entry: name, request })),
  );
  const extended = (status?.extendedResourceClaimStatus?.requestMappings ?? []).map((mapping) => ({
    container: mapping.containerName,
    entry: EXTENDED_RESOURCES,
    request: mapping.requestName,
  }));
  return [...named, ...extended].flatMap(({ container, entry, request }) => {
    const claim = uids.get(entry);
    return claim === undefined ? [] : [{ container, entry, claim, ...(request && { request }) }];
  });
}

/** After the store has lost writes, it may show an allocation again whose devices a node has prepared for another. */
function findUnrecordedUse(state: DeviceState, survey: NodeSurvey, claim: AllocatedClaim): string | undefined {
  const pools = new Set([...survey.unrecorded()].flatMap((each) => each.claim.devices.map(({ pool }) => pool)));
  if (!claim.devices.some(({ pool }) => pools.has(pool))) return undefined;
  const prepared = survey.devicesOf(claim.uid);
  if (prepared && devicesKey(prepared) !== devicesKey(claim.devices))
    return `a node still has other devices prepared for the resourceclaim "${claim.name}"`;
  const conflict = findConflict(state, claim, () => true);
  return conflict && `the device ${idOfResult(conflict)} is still prepared for another claim`;
}

/** Returns the pod's claims, or why they cannot be prepared yet. */
export function claimsToPrepare(state: DeviceState, survey: NodeSurvey, pod: Pod): PodClaims | string {
  const [claims, uids] = [new Map<string, AllocatedClaim>(), new Map<string, string>()];
  for (const podClaim of podClaimsOf(pod)) {
    const found = findClaim(state.views.claims, pod, podClaim);
    if (typeof found === 'string') return found;
    const { namespace = '', name, uid } = found.metadata;
    if (!found.status?.allocation) return `the resourceclaim "${name}" is not allocated`;
    if (!isReservedFor(found, pod)) return `the resourceclaim "${name}" is not reserved for this pod`;
    const claim = {
      namespace,
      name,
      uid,
      devices: (found.status.allocation.devices?.results ?? []).map(allocatedDeviceOf),
    };
    const problem = findUnrecordedUse(state, survey, claim);
    if (problem) return problem;
    claims.set(uid, claim);
    uids.set(podClaim.entry, uid);
  }
  return { claims: [...claims.values()], containers: containerClaimsOf(pod, uids) };
}
