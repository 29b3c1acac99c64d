/**
 * Assigns LoadBalancer Services the addresses of the nodes that serve them, unless they request another load balancer.
 * Kubernetes leaves this to cloud providers.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View, ViewChange, ViewSpec } from '../../../runtime/views/view.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Node, ObjectKey, Service } from '../../../schemas/meta/object.js';
import {
  type BalancedService,
  type BalancerNode,
  type BalancerPlan,
  balancedService,
  balancerNode,
  isSimulatedNode,
  planBalancer,
  simulatedBalancerNode,
} from '../../../networking/services/balancer-addresses.js';
import { otherConditions } from '../../../schemas/addresses/balancer-pool.js';
import { unlessGone } from '../write-errors.js';
import { reportReservedPorts } from './reserved-port-events.js';
import { BalancerContention, YIELD_MESSAGE, YIELD_REASON } from './balancer-contention.js';
import { type ServedNodes, servedNodesView } from './endpoints/served-nodes-view.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

interface SeenNode {
  readonly isSimulated: boolean;
  /** Undefined while the node cannot serve. */
  readonly serving: BalancerNode | undefined;
}

const nodesView: ViewSpec<SeenNode> = {
  type: 'nodes',
  project(object) {
    const node = object as Node;
    const isSimulated = isSimulatedNode(node);
    return { isSimulated, serving: isSimulated ? simulatedBalancerNode(node) : balancerNode(node) };
  },
};

const NO_NODE =
  'no node is eligible: a node must be Ready, run the service network (see `troupe network`) and not have the label node.kubernetes.io/exclude-from-external-load-balancers';

const balancedView: ViewSpec<BalancedService> = {
  type: 'services',
  concerns: (_, fields) => fields['spec.type'] === 'LoadBalancer',
  project: (service, key) => balancedService(key, service as Service),
  indexes: { port: ({ ports }) => ports },
};

export class LoadBalancerController implements Controller {
  readonly name = 'service-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #contention!: BalancerContention;
  #nodes!: View<SeenNode>;
  #services!: View<BalancedService>;
  /** Opened when the first Service needs it, which in most clusters is never. */
  #slices: View<ServedNodes> | undefined;
  #leaveSlices = () => {};

  async start(context: ControllerContext): Promise<void> {
    await reportReservedPorts(context);
    this.#context = context;
    this.#contention = new BalancerContention(context.clock);
    this.#nodes = await context.views.of(nodesView);
    this.#services = await context.views.of(balancedView);
    context.watch(this.#services, (_, key) => [key]);
    context.watchChanges(this.#services, (change) => this.#waitingFor(change));
    context.watchChanges(this.#nodes, ({ before, after }) =>
      deepEqual(before, after) ? [] : Array.from(this.#services.all(), ([key]) => key),
    );
  }

  stop(): void {
    this.#leaveSlices();
  }

  /** Returns the Services that may be waiting for a port that this one releases. */
  *#waitingFor({ key, before, after }: ViewChange<BalancedService>): Iterable<ObjectKey> {
    if (!before?.addresses.length || deepEqual(before, after)) return;
    for (const port of before.ports)
      for (const other of this.#services.by('port', port)) if (other.key !== key) yield other.key;
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const service = this.#services.get(key);
    if (!service) {
      this.#contention.forget(key);
      return done;
    }
    const yieldMs = this.#contention.observe(service, service.addresses);
    if (yieldMs > 0) {
      this.#recordEvent(service, 'Warning', YIELD_REASON, YIELD_MESSAGE);
      return again(yieldMs);
    }
    const { addresses, obstacles } = this.#plan(service, service.isLocal ? await this.#servedBy(key) : undefined);
    if (obstacles.length > 0) this.#warn(service, addresses.length > 0, obstacles);
    if (deepEqual(addresses, service.addresses)) return done;
    if (service.addresses.length === 0) assertReadable(this.#services); // One may hold these ports.
    await this.#contention.assign(service, addresses, () => writeAddresses(client, service, addresses));
    await this.#services.fresh(); // The next Service must see which ports this one has.
    if (service.addresses.length === 0)
      this.#recordEvent(service, 'Normal', 'EnsuredLoadBalancer', 'Ensured load balancer');
    return done;
  }

  /** Nothing answers at a simulated node's address, so these count only in a cluster that has no real node. */
  #plan(service: BalancedService, served: ReadonlySet<string> | undefined): BalancerPlan {
    const all = Array.from(this.#nodes.all(), ([, node]) => node);
    const real = all.filter(({ isSimulated }) => !isSimulated);
    const nodes = (real.length > 0 ? real : all).flatMap(({ serving }) => serving ?? []);
    if (nodes.length === 0) return { addresses: [], obstacles: all.length > 0 ? [NO_NODE] : [] };
    return planBalancer(service, nodes, real.length > 0 ? this.#competitorsOf(service) : [], served);
  }

  #competitorsOf({ key, ports }: BalancedService): readonly BalancedService[] {
    const rivals = ports.flatMap((port) => [...this.#services.by('port', port)]);
    return rivals.filter((other) => other.key !== key && other.addresses.length > 0);
  }

  async #servedBy(key: ObjectKey): Promise<ReadonlySet<string>> {
    if (!this.#slices) {
      this.#slices = await this.#context.views.of(servedNodesView);
      this.#leaveSlices = this.#slices.onChange(({ before, after }) => {
        const { service = '' } = after ?? before ?? {};
        const isConcerned = this.#services.get(service)?.isLocal && !deepEqual(before, after);
        if (isConcerned) this.#context.enqueue(service);
      });
    }
    return new Set([...this.#slices.by('service', key)].flatMap(({ nodes }) => nodes));
  }

  #warn(service: BalancedService, isServed: boolean, blockers: readonly string[]): void {
    const [where, reason] = isServed
      ? ['not served on all nodes', 'PortsInUse']
      : ['Error syncing load balancer', 'SyncLoadBalancerFailed'];
    this.#recordEvent(service, 'Warning', reason, `${where}: ${blockers.slice(0, 5).join('; ')}`);
  }

  #recordEvent({ key, uid }: BalancedService, type: 'Normal' | 'Warning', reason: string, message: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const metadata = { namespace, name, uid };
    this.#context.events.record({ apiVersion: 'v1', kind: 'Service', metadata }, type, reason, message);
  }
}

function writeAddresses(
  client: ResourceClient,
  { key, uid }: BalancedService,
  addresses: readonly string[],
): Promise<boolean> {
  const ingress = addresses.map((ip) => ({ ip, ipMode: 'Proxy' }));
  return unlessGone(
    client.updateStatus<Service>('services', key, uid, (now) =>
      balancedService(key, now)
        ? {
            ...now.status,
            ...(now.status?.conditions && { conditions: otherConditions(now) }),
            loadBalancer: ingress.length > 0 ? { ingress } : {},
          }
        : undefined,
    ),
  );
}
