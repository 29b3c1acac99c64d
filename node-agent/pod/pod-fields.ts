/**
 * Resolves the pod fields that containers may read (fieldRef, resourceFieldRef), including addresses that only the
 * agent knows so far. Pure.
 */
import type { Pod } from '../../schemas/meta/object.js';
import { milliOf, valueOf } from '../../schemas/meta/quantity.js';
import { fieldValue, type ResourceFieldSelector, resourceValue } from '../volumes/downward-api.js';

export interface FieldFacts {
  readonly nodeName: string;
  readonly hostIPs: readonly string[];
  readonly podIPs: readonly string[];
  readonly allocatable: Readonly<Record<string, string>>;
}

/** Returns the pod with its node name and IP addresses filled in. */
function withAddresses(pod: Pod, { nodeName, hostIPs, podIPs }: FieldFacts): Pod {
  const status = {
    ...pod.status,
    ...(hostIPs[0] ? { hostIP: hostIPs[0], hostIPs: hostIPs.map((ip) => ({ ip })) } : {}),
    ...(podIPs[0] ? { podIP: podIPs[0], podIPs: podIPs.map((ip) => ({ ip })) } : {}),
  };
  return { ...pod, spec: { ...pod.spec, nodeName }, status };
}

/** Throws Error for an unsupported path. */
export function fieldOf(pod: Pod, path: string, facts: FieldFacts): string {
  const value = fieldValue(withAddresses(pod, facts), path);
  if (value === undefined) throw new Error(`unsupported fieldPath: ${path}`);
  return value;
}

/**
 * Returns a request or limit, divided and rounded up. An unset limit falls back to the pod's limit or the node's
 * allocatable. Throws Error.
 */
export function resourceFieldOf(
  pod: Pod,
  own: string,
  selector: ResourceFieldSelector,
  { allocatable }: FieldFacts,
): string {
  const node = {
    cpuMillis: milliOf(allocatable.cpu ?? 0),
    memoryBytes: valueOf(allocatable.memory ?? 0),
    ephemeralStorageBytes: valueOf(allocatable['ephemeral-storage'] ?? 0),
  };
  const value = resourceValue(pod, selector, node, own);
  if (value === undefined) throw new Error(`unsupported container resource : ${selector.resource}`);
  return value;
}
