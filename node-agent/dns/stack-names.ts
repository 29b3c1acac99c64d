/** Decides which names of a stack's service resolve to its pods instead of its stable address. Pure. */
import type { ObjectMeta } from '../../schemas/meta/object.js';
import { TASKS_PREFIX } from '../../schemas/stacks/service-address.js';
import { stackLabels } from '../../schemas/stacks/stack-labels.js';
import type { NamedEndpoint, NamedService } from './cluster-records.js';

export interface DnsClient extends Pick<ObjectMeta, 'namespace' | 'labels'> {
  readonly address: string;
}

/** By labels, because a pod may look itself up before it is an endpoint. */
export const isOwnPod = ({ namespace, stackNames }: NamedService, client: Omit<DnsClient, 'address'>): boolean =>
  stackNames !== undefined &&
  client.namespace === namespace &&
  client.labels?.[stackLabels.stack] === stackNames.stack &&
  client.labels[stackLabels.service] === stackNames.service;

const byAddress = (a: NamedEndpoint, b: NamedEndpoint): number =>
  a.address.length - b.address.length || (a.address < b.address ? -1 : 1);

/** Returns the Service as a client sees it under one of its aliases. */
export function serviceSeenBy(client: DnsClient, alias: string, service: NamedService): NamedService {
  const { stackNames, endpoints } = service;
  if (!stackNames) return service;
  const { isSingle, replicaPrefix } = stackNames;
  const only = (some: readonly NamedEndpoint[]): NamedService => ({ ...service, addresses: [], endpoints: some });
  const number = alias.startsWith(replicaPrefix) ? alias.slice(replicaPrefix.length) : '';
  if (!isSingle && /^\d+$/.test(number))
    return only(endpoints.toSorted(byAddress).slice(Number(number) - 1, Number(number)));
  if (alias.startsWith(TASKS_PREFIX) && (stackNames.service !== 'tasks' || alias === 'tasks.tasks'))
    return only(endpoints);
  if (!isOwnPod(service, client)) return service;
  // A server binds to its own name, or finds its peers by it. The pod that a single replica replaces is no peer.
  const own = { address: client.address, ports: service.ports };
  return only([own, ...(isSingle ? [] : endpoints)]);
}
