/**
 * Assigns each LoadBalancer Service its own address from a pool, and selects the node that announces it on the local
 * network.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { ingressProxyOf } from '../../../networking/proxy/node-condition.js';
import { ingressProxyNodeFeed } from '../../../schemas/messages/ingress-proxy-node-feed.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Node, ObjectKey, Service } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { balancerNode } from '../../../networking/services/balancer-addresses.js';
import {
  choosePoolAddress,
  ANNOUNCED,
  announcerOf,
  chooseAnnouncer,
  chooseStandby,
  otherConditions,
  GATEWAY_BALANCER,
  isInPool,
  type PooledService,
  type PoolNode,
  type PoolSpan,
  STANDBY,
  standbyOf,
} from '../../../schemas/addresses/balancer-pool.js';
import { unlessGone } from '../write-errors.js';
import { reportReservedPorts } from './reserved-port-events.js';
import { BalancerContention, YIELD_MESSAGE, YIELD_REASON } from './balancer-contention.js';
import { type ServedNodes, servedNodesView } from './endpoints/served-nodes-view.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

interface SeenNode extends PoolNode {
  readonly hasEdgeLabel: boolean;
  readonly hasEdgeProblem: boolean;
  readonly addresses: readonly string[];
}

/** A site has its own network, which may use the same addresses as the pool's. */
function localAddressesOf({ metadata, status }: Node): string[] {
  if (metadata.labels?.[SITE_LABEL] !== undefined) return [];
  return (status?.addresses ?? []).flatMap(({ type, address }) => (type === 'InternalIP' ? address : []));
}

const nodesView: ViewSpec<SeenNode> = {
  type: 'nodes',
  project(object) {
    const node = object as Node;
    const ready = node.status?.conditions?.find(({ type }) => type === 'Ready')?.status;
    const state = balancerNode(node) ? 'ready' : ready === 'Unknown' ? 'silent' : 'excluded';
    const hasEdgeProblem = 'problem' in (ingressProxyOf(node) ?? {});
    return {
      name: node.metadata.name,
      state,
      hasEdgeLabel: ingressProxyNodeFeed.project(object) === true,
      hasEdgeProblem,
      addresses: localAddressesOf(node),
    };
  },
};

export class BalancerPoolController implements Controller {
  readonly name = 'service-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #contention!: BalancerContention;
  #nodes!: View<SeenNode>;
  #services!: View<PooledService>;
  #slices!: View<ServedNodes>;

  constructor(private readonly pool: readonly PoolSpan[]) {}

  async start(context: ControllerContext): Promise<void> {
    await reportReservedPorts(context);
    this.#context = context;
    this.#contention = new BalancerContention(context.clock);
    this.#nodes = await context.views.of(nodesView);
    this.#slices = await context.views.of(servedNodesView);
    this.#services = await context.views.of({
      type: 'services',
      concerns: (_, fields) => fields['spec.type'] === 'LoadBalancer',
      project: (service, key) => pooledService(this.pool, key, service as Service),
    });
    const all = () => Array.from(this.#services.all(), ([key]) => key);
    const waiting = () => all().filter((key) => this.#services.get(key)?.address === undefined);
    context.watch(this.#services, (_, key) => [key]);
    context.watchChanges(this.#services, ({ before, after }) =>
      before?.address === undefined || before.address === after?.address ? [] : waiting(),
    );
    context.watchChanges(this.#nodes, ({ before, after }) => (deepEqual(before, after) ? [] : all()));
    context.watchChanges(this.#slices, ({ before, after }) => {
      const { service = '' } = after ?? before ?? {};
      return this.#services.get(service)?.isLocal && !deepEqual(before, after) ? [service] : [];
    });
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const service = this.#services.get(key);
    if (!service) {
      this.#contention.forget(key);
      return done;
    }
    const yieldMs = this.#contention.observe(service, listOf(service.address));
    if (yieldMs > 0) {
      await this.#yield(service, client);
      return again(yieldMs);
    }
    const others = Array.from(this.#services.all(), ([, other]) => other).filter((other) => other.key !== key);
    const nodes = Array.from(this.#nodes.all(), ([, node]) => node);
    // Announcing a node's address would cut that node off.
    const used = new Set([
      ...others.flatMap((other) => other.address ?? []),
      ...nodes.flatMap((node) => node.addresses),
    ]);
    const address = choosePoolAddress(this.pool, service, used);
    if (address !== service.address) assertReadable(this.#services);
    const endpointNodes = service.isForGateway ? proxyNodesAmong(nodes) : this.#nodesWithEndpoints(service);
    const announcer = address === undefined ? undefined : chooseAnnouncer(service, nodes, endpointNodes);
    const standby = chooseStandby({ ...service, announcer }, nodes, endpointNodes);
    if (address === undefined)
      this.#recordEvent(service, 'Warning', 'SyncLoadBalancerFailed', noAddressMessage(service));
    if (address === service.address && announcer === service.announcer && standby === service.standby) return done;
    const now = formatTime(this.#context.clock.now());
    await this.#contention.assign(service, listOf(address), () =>
      unlessGone(
        client.updateStatus<Service>('services', key, service.uid, (stored) =>
          statusWith(stored, { address, announcer, standby }, now),
        ),
      ),
    );
    await this.#services.fresh(); // The next Service must see this assignment.
    if (address !== undefined && address !== service.address)
      this.#recordEvent(service, 'Normal', 'EnsuredLoadBalancer', 'Ensured load balancer');
    return done;
  }

  /** Stops announcing, or a node would answer for the address that the other controller assigns. */
  async #yield(service: PooledService, client: ResourceClient): Promise<void> {
    this.#recordEvent(service, 'Warning', YIELD_REASON, YIELD_MESSAGE);
    if (service.announcer === undefined) return;
    const unannounced = (stored: Service) => ({ ...stored.status, conditions: otherConditions(stored) });
    await unlessGone(client.updateStatus<Service>('services', service.key, service.uid, unannounced));
  }

  /** Returns the nodes that have endpoints of the Service, or undefined if any node may announce it. */
  #nodesWithEndpoints({ key, isLocal }: PooledService): ReadonlySet<string> | undefined {
    return isLocal ? new Set([...this.#slices.by('service', key)].flatMap(({ nodes }) => nodes)) : undefined;
  }

  #recordEvent({ key, uid }: PooledService, type: 'Normal' | 'Warning', reason: string, message: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const metadata = { namespace, name, uid };
    this.#context.events.record({ apiVersion: 'v1', kind: 'Service', metadata }, type, reason, message);
  }
}

const listOf = (address: string | undefined): readonly string[] => (address === undefined ? [] : [address]);

/**
 * Returns the ingress proxy nodes that may announce a Gateway's address. A proxy with a problem on its node's own
 * address may still serve another address, so it is the last resort.
 */
function proxyNodesAmong(nodes: readonly SeenNode[]): ReadonlySet<string> {
  const labelled = nodes.filter(({ hasEdgeLabel }) => hasEdgeLabel);
  const edges = labelled.length > 0 ? labelled : nodes;
  const healthy = edges.filter(({ state, hasEdgeProblem }) => state === 'ready' && !hasEdgeProblem);
  return new Set((healthy.length > 0 ? healthy : edges).map(({ name }) => name));
}

const noAddressMessage = ({ wanted }: PooledService): string =>
  `Error syncing load balancer: ${wanted ? `${wanted} is in use or not in` : 'there is no free address in'} --load-balancer-pool`;

/** Returns undefined for a Service of another load balancer, recognized by its class or its address. */
function pooledService(pool: readonly PoolSpan[], key: ObjectKey, service: Service): PooledService | undefined {
  const { metadata, spec, status } = service;
  if (spec?.type !== 'LoadBalancer' || metadata.deletionTimestamp) return undefined;
  const isForGateway = spec.loadBalancerClass === GATEWAY_BALANCER;
  if (spec.loadBalancerClass && !isForGateway) return undefined;
  const [first] = status?.loadBalancer?.ingress ?? [];
  const isForeign = first !== undefined && first.ipMode !== 'Proxy' && !isInPool(pool, first.ip ?? '');
  if (isForeign && announcerOf(service) === undefined) return undefined;
  return {
    key,
    uid: metadata.uid,
    isLocal: spec.externalTrafficPolicy === 'Local',
    isForGateway,
    wanted: spec.loadBalancerIP || undefined,
    address: first?.ip && isInPool(pool, first.ip) ? first.ip : undefined,
    announcer: announcerOf(service),
    standby: standbyOf(service),
  };
}

function statusWith(
  service: Service,
  { address, announcer, standby }: Pick<PooledService, 'address' | 'announcer' | 'standby'>,
  now: string,
): Service['status'] {
  const naming = (node: string | undefined, type: string, reason: string) =>
    node === undefined ? [] : [{ type, status: 'True', reason, message: node, lastTransitionTime: now }];
  const conditions = [
    ...otherConditions(service),
    ...naming(announcer, ANNOUNCED, 'NodeAnswers'),
    ...naming(standby, STANDBY, 'NodeWatches'),
  ];
  const loadBalancer = address === undefined ? {} : { ingress: [{ ip: address, ipMode: 'VIP' }] };
  return { ...service.status, loadBalancer, conditions };
}
