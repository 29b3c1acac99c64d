/**
 * A stack's service has two Services. The headless one has its names. The other has a cluster IP that nodes forward to
 * the pods on all ports, and those nodes resolve the names to it. Other DNS servers know neither annotation, and
 * resolve the names to the pods.
 */
import type { ObjectMeta } from '../meta/object.js';
import { stackAnnotations, stackLabels } from './stack-labels.js';

/** `true` on the Service with the cluster IP. */
export const ALL_PORTS = 'stack.troupe.dev/all-ports';
/** On the headless Service: the name of the other one. */
export const ADDRESS_SERVICE = 'stack.troupe.dev/address-service';
/** On the headless Service: whether the file has one replica, `true` or `false`. */
export const SINGLE_REPLICA = 'stack.troupe.dev/single-replica';

/** Swarm's prefix for the addresses of a service's containers. */
export const TASKS_PREFIX = 'tasks.';

/** What DNS needs to know about a stack's headless Service. */
export interface StackNames {
  /** The values of `stackLabels` on its pods. */
  readonly stack: string;
  readonly service: string;
  /** Followed by a number, it names one replica. */
  readonly replicaPrefix: string;
  readonly isSingle: boolean;
  readonly addressService?: string;
}

type Metadata = Pick<ObjectMeta, 'labels' | 'annotations'>;

export const hasAllPorts = ({ annotations }: Metadata): boolean => annotations?.[ALL_PORTS] === 'true';

export const replicaPrefixOf = (stack: string, service: string): string => `${stack}-${service}-`.toLowerCase();

/** Every node holds the result, and an annotation can be of any length. */
const NAME_LENGTH_MAX = 253;

export function stackNamesOf({ labels = {}, annotations = {} }: Metadata): StackNames | undefined {
  const { [stackLabels.stack]: stack, [stackLabels.service]: service } = labels;
  if (!stack || !service || !annotations[SINGLE_REPLICA]) return undefined;
  const addressService = annotations[ADDRESS_SERVICE]?.slice(0, NAME_LENGTH_MAX);
  return {
    stack,
    service,
    replicaPrefix: replicaPrefixOf(stack, annotations[stackAnnotations.service] ?? service).slice(0, NAME_LENGTH_MAX),
    isSingle: annotations[SINGLE_REPLICA] === 'true',
    ...(addressService && { addressService }),
  };
}
