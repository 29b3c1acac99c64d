/** Records events for problems that keep a valid Gateway from being served. Each is recorded once while it lasts. */
import type { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import { GATEWAY_GROUP } from '../../../schemas/messages/gateway-objects.js';
import { listenerIdOf } from '../../../networking/gateway-api/gateway-plan.js';
import { isServed, type ResolvedListener } from '../../../networking/gateway-api/listeners.js';
import type { IngressNode } from '../../../networking/ingress/ingress-status.js';
import type { KubeObject } from '../../../schemas/meta/object.js';

/** If all nodes have the same problem, reporting a few of them is enough. */
const NODES_MAX = 5;

export class GatewayWarnings {
  #before = new Set<string>();
  #now = new Set<string>();

  constructor(private readonly events: ControllerEvents) {}

  /** Starts a round. A warning that is not repeated before the next call counts as resolved. */
  beginRound(): void {
    [this.#before, this.#now] = [this.#now, new Set()];
  }

  warn({ metadata }: KubeObject, reason: string, message: string): void {
    const id = `${metadata.uid} ${message}`;
    if (!this.#before.has(id) && !this.#now.has(id))
      this.events.record({ apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'Gateway', metadata }, 'Warning', reason, message);
    this.#now.add(id);
  }

  /** Reports the Gateway's ports that are in use on a node, and the nodes whose proxy has a problem. */
  reportNodes(gateway: KubeObject, listeners: readonly ResolvedListener[], nodes: readonly IngressNode[]): void {
    const ids = new Set(listeners.filter(isServed).map(listenerIdOf));
    const ports = nodes.flatMap(({ name, taken = [] }) =>
      taken.flatMap(({ listener, place, why }) => (ids.has(listener) ? [`node ${name}: ${place}: ${why}`] : [])),
    );
    const problems = nodes.flatMap(({ name, problem }) => (problem ? [`node ${name}: ${problem}`] : []));
    const isAtNodes = listeners.some((listener) => isServed(listener) && listener.address === undefined);
    for (const text of ports.slice(0, NODES_MAX)) this.warn(gateway, 'PortUnavailable', text);
    for (const text of isAtNodes ? problems.slice(0, NODES_MAX) : []) this.warn(gateway, 'Unserved', text);
  }
}
