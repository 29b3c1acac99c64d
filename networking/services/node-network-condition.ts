/**
 * What a node tells of its service network, in the condition that network plug-ins have for it: who reads `kubectl describe node` finds it there, and so does the controller that
 * gives load balancers their addresses. Pure.
 */
import type { Node } from '../../schemas/meta/object.js';

/** False where all is well: Kubernetes taints a node where it is True. */
export const NETWORK_CONDITION = 'NetworkUnavailable';

const SERVED = 'ServicesAreServed';
const UNSERVED = 'OnlyPodsAreConnected';
const TAKEN = 'programs of this machine have ports that Services want at its address: ';

export interface NodeNetworkSaid {
  readonly reason: string;
  readonly message: string;
}

/** `taken`: ports such as `80/TCP` that Services can't have at the node's own address; undefined where addresses of Services lead nowhere. */
export function networkSaid(taken: readonly string[] | undefined): NodeNetworkSaid {
  if (!taken) return { reason: UNSERVED, message: 'addresses of Services lead nowhere on this node' };
  const but = taken.length > 0 ? `; ${TAKEN}${taken.join(', ')}` : '';
  return { reason: SERVED, message: `addresses of Services lead to their pods${but}` };
}

/** What `networkSaid` was told, as the node's object has it. */
export function takenPortsOf({ status }: Node): readonly string[] | undefined {
  const said = status?.conditions?.find(({ type }) => type === NETWORK_CONDITION);
  if (said?.reason !== SERVED) return undefined;
  return said.message?.split(TAKEN)[1]?.split(', ') ?? [];
}
