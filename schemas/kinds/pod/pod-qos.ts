/** A pod's quality-of-service class, which determines which pods are killed first when memory runs out. */
import type { IPodSpec, IResourceRequirements } from 'kubernetes-models/v1';
import { milliOf } from '../../meta/quantity.js';
import type { Input } from '../input.js';

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

interface Sums {
  cpuRequest: number;
  cpuLimit: number;
  memoryRequest: number;
  memoryLimit: number;
  /** Every container, or the pod itself, limits both cpu and memory. */
  allLimited: boolean;
}

const milliOr0 = (quantity: string | number | undefined) =>
  quantity === undefined ? 0 : Math.max(0, milliOf(quantity));

/** A limit without a request counts as the request, even before defaulting. */
function addResources(sums: Sums, resources: Input<IResourceRequirements> | undefined): void {
  const limits = resources?.limits;
  const requests = resources?.requests;
  const cpuLimit = milliOr0(limits?.cpu);
  const memoryLimit = milliOr0(limits?.memory);
  sums.cpuLimit += cpuLimit;
  sums.memoryLimit += memoryLimit;
  sums.cpuRequest += milliOr0(requests?.cpu ?? limits?.cpu);
  sums.memoryRequest += milliOr0(requests?.memory ?? limits?.memory);
  if (cpuLimit === 0 || memoryLimit === 0) sums.allLimited = false;
}

/** Computes the class from the spec alone, ignoring `status.qosClass`. Pure. */
export function qosClassOf(pod: { spec: Input<IPodSpec> }): QosClass {
  const { spec } = pod;
  const sums: Sums = { cpuRequest: 0, cpuLimit: 0, memoryRequest: 0, memoryLimit: 0, allLimited: true };
  // As in Kubernetes, pod-level resources take precedence even if they are empty.
  if (spec.resources) addResources(sums, spec.resources);
  else {
    for (const { resources } of spec.containers ?? []) addResources(sums, resources);
    for (const { resources } of spec.initContainers ?? []) addResources(sums, resources);
  }
  const { cpuRequest, cpuLimit, memoryRequest, memoryLimit, allLimited } = sums;
  if (cpuRequest === 0 && cpuLimit === 0 && memoryRequest === 0 && memoryLimit === 0) return 'BestEffort';
  return allLimited && cpuRequest === cpuLimit && memoryRequest === memoryLimit ? 'Guaranteed' : 'Burstable';
}
