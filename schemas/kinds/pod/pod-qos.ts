/** The quality-of-service class of a pod, which decides who is killed first when memory runs out. */
import type { IPodSpec, IResourceRequirements } from 'kubernetes-models/v1';
import { milliOf } from '../../meta/quantity.js';
import type { Input } from '../input.js';

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

interface Sums {
  cpuRequest: number;
  cpuLimit: number;
  memoryRequest: number;
  memoryLimit: number;
  /** Each holder limits both cpu and memory. */
  allLimited: boolean;
}

const milliOr0 = (quantity: string | number | undefined) =>
  quantity === undefined ? 0 : Math.max(0, milliOf(quantity));

/** A limit without a request is a request too, also before defaulting. */
function addHolder(sums: Sums, resources: Input<IResourceRequirements> | undefined): void {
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

/** Pure. Takes `status.qosClass` for nothing: the class follows from the spec alone. */
export function qosClassOf(pod: { spec: Input<IPodSpec> }): QosClass {
  const { spec } = pod;
  const sums: Sums = { cpuRequest: 0, cpuLimit: 0, memoryRequest: 0, memoryLimit: 0, allLimited: true };
  // Also where the pod's own are empty, as Kubernetes has it.
  if (spec.resources) addHolder(sums, spec.resources);
  else {
    for (const { resources } of spec.containers ?? []) addHolder(sums, resources);
    for (const { resources } of spec.initContainers ?? []) addHolder(sums, resources);
  }
  const { cpuRequest, cpuLimit, memoryRequest, memoryLimit, allLimited } = sums;
  if (cpuRequest === 0 && cpuLimit === 0 && memoryRequest === 0 && memoryLimit === 0) return 'BestEffort';
  return allLimited && cpuRequest === cpuLimit && memoryRequest === memoryLimit ? 'Guaranteed' : 'Burstable';
}
