/** A pod's quality-of-service class, which determines which pods are killed first when memory runs out. */
import type { IPodSpec, IResourceRequirements } from '../../api/core-v1.js';
import { milliOf } from '../../meta/quantity.js';
import type { Input } from '../input.js';
import { isPodLevelResource } from './pod-resource-defaults.js';

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';
type Resources = Input<IResourceRequirements> | undefined;

/** A limit without a request counts as the request, even before defaulting. */
function classOfResource(resources: Resources, name: 'cpu' | 'memory'): QosClass {
  const limit = resources?.limits?.[name];
  const request = resources?.requests?.[name] ?? limit;
  const requestMillis = request === undefined ? 0 : milliOf(request);
  if (requestMillis !== (limit === undefined ? 0 : milliOf(limit))) return 'Burstable';
  return requestMillis === 0 ? 'BestEffort' : 'Guaranteed';
}

const hasPodLevelResources = ({ resources }: Input<IPodSpec>): boolean =>
  resources !== undefined && Object.keys({ ...resources.requests, ...resources.limits }).some(isPodLevelResource);

/** Computes the class from the spec alone, ignoring `status.qosClass`. Pure. */
export function qosClassOf({ spec }: { spec: Input<IPodSpec> }): QosClass {
  const parts = hasPodLevelResources(spec) ? [spec] : [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  let common: QosClass | undefined;
  for (const { resources } of parts) {
    const cpu = classOfResource(resources, 'cpu');
    common ??= cpu;
    if (cpu !== common || classOfResource(resources, 'memory') !== common) return 'Burstable';
  }
  return common ?? 'BestEffort';
}
