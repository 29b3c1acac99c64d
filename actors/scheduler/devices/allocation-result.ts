/** Turns the devices that were picked for a claim into its `status.allocation`. Pure. */
import type {
  IAllocationResult,
  IDeviceAllocationConfiguration,
  IDeviceRequestAllocationResult,
} from '../../../schemas/api/resource-v1.js';
import { derivedUid } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { NodeTerm } from '../../../schemas/messages/auction.js';
import { matchesTerm, type LabeledNode } from '../../../schemas/meta/node-terms.js';
import { appliesTo, type WantedClaim } from './device-requests.js';
import type { Pick } from './trial.js';

function resultOf({ claim, request, device: { id, pool, spec }, capacity }: Pick): IDeviceRequestAllocationResult {
  const { bindingConditions, bindingFailureConditions, allowMultipleAllocations: isShared } = spec;
  return {
    request: request.name,
    driver: pool.driver,
    pool: pool.name,
    device: spec.name,
    ...(request.adminAccess && { adminAccess: true }),
    ...(request.tolerations && { tolerations: request.tolerations }),
    ...(bindingConditions && { bindingConditions, bindingFailureConditions }),
    // Derived, so that an allocation which is restored names the shares that the driver knows.
    ...(isShared && { shareID: derivedUid(claim.uid, request.name, id) }),
    ...(isShared && Object.keys(capacity).length > 0 && { consumedCapacity: capacity }),
  };
}

/** The classes' configuration comes first, so that the claim's overrides it. */
function configOf({ spec }: WantedClaim, picks: readonly Pick[]): IDeviceAllocationConfiguration[] {
  const chosen = [...new Set(picks.map(({ request }) => request))];
  const ofClasses = [...Map.groupBy(chosen, (request) => request.class)].flatMap(([{ config = [] }, requests]) =>
    config.map((each) => ({ source: 'FromClass' as const, requests: requests.map(({ name }) => name), ...each })),
  );
  const own = (spec.config ?? []).map((each) => ({ source: 'FromClaim' as const, ...each }));
  return [...ofClasses, ...own].flatMap(({ requests, ...config }) => {
    const concerned = chosen.filter((request) => appliesTo(requests, request)).length;
    if (concerned === chosen.length) return [config];
    return concerned > 0 ? [{ ...config, requests }] : [];
  });
}

/** Returns the nodes that can use all of the devices, or undefined if every node can. */
function nodeTermOf(picks: readonly Pick[], node: LabeledNode): NodeTerm | undefined {
  if (picks.some(({ device }) => device.reach.nodeName || device.spec.bindsToNode))
    return { matchFields: [{ key: 'metadata.name', operator: 'In', values: [node.name] }] };
  const terms = picks.flatMap(({ device }) => device.reach.terms?.find((term) => matchesTerm(term, node)) ?? []);
  if (terms.length === 0) return undefined;
  const merged = (['matchExpressions', 'matchFields'] as const).flatMap((field) => {
    const unique = new Map(terms.flatMap((term) => term[field] ?? []).map((each) => [JSON.stringify(each), each]));
    return unique.size > 0 ? [[field, [...unique.values()]] as const] : [];
  });
  return Object.fromEntries(merged);
}

export function allocationOf(claim: WantedClaim, all: readonly Pick[], node: LabeledNode): IAllocationResult {
  const picks = all.filter((pick) => pick.claim === claim);
  const [config, term] = [configOf(claim, picks), nodeTermOf(picks, node)];
  return {
    devices: { ...(picks.length > 0 && { results: picks.map(resultOf) }), ...(config.length > 0 && { config }) },
    ...(term && { nodeSelector: { nodeSelectorTerms: [term] } as IAllocationResult['nodeSelector'] }),
  };
}

export const isAvailableOn = ({ nodeSelector }: IAllocationResult, node: LabeledNode): boolean =>
  nodeSelector?.nodeSelectorTerms.some((term) => matchesTerm(term as NodeTerm, node)) ?? true;
