/** Computes the status of all Gateways and routes, and writes those that differ. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { readIngressProxySetting } from '../../../networking/proxy/ingress-proxy-setting.js';
import type {
  GatewayItem,
  GrantItem,
  ListenerSetItem,
  PolicyItem,
  RouteItem,
} from '../../../schemas/messages/gateway-objects.js';
import { nodeAddressOf } from '../../../networking/gateway-api/gateway-addresses.js';
import { planGateways } from '../../../networking/gateway-api/gateway-plan.js';
import {
  type GatewayService,
  gatewayService,
  gatewayServiceKey,
  needsPool,
} from '../../../networking/gateway-api/gateway-service.js';
import {
  classStatus,
  type GatewayStatus,
  gatewayStatus,
  isSetAccepted,
  policyStatus,
  type RouteStatus,
  routeStatus,
  listenerSetStatus,
  type StoredPolicyStatus,
} from '../../../networking/gateway-api/gateway-status.js';
import { type IngressNode, publishedAt, servedAt } from '../../../networking/ingress/ingress-status.js';
import type { ParsedSecret, RoutedService } from '../../../networking/ingress/ingress-sources.js';
import { readCaBundle, type ParsedCaBundle } from '../../../networking/proxy/read-ca-bundle.js';
import { StatusError } from '../../../schemas/errors.js';
import { builtInGatewayClass } from '../../../schemas/kinds/networking/default-ingress-class.js';
import {
  backendPolicyFeed,
  gatewayClassFeed,
  gatewayFeed,
  grantFeed,
  labelsOfNamespace,
  listenerSetFeed,
  namespaceLabelFeed,
  routeFeeds,
} from '../../../schemas/messages/gateway-feeds.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { ConfigMap, KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { PoolSpan } from '../../../schemas/addresses/balancer-pool.js';
import { createClassOnce } from '../built-in-class.js';
import { unlessGone } from '../write-errors.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import { concernsOneObject } from '../in-batches.js';
import { secretsView, servicesView } from './ingress-proxy-views.js';
import { reconcileService, type OwnedService, ownedServicesView } from './gateway-services.js';
import { GatewayWarnings } from './gateway-warnings.js';
import { proxyNodesView } from './ingress-view.js';

const CLASS_RECORD = 'cluster/gateway-class';

/** An object with its projection for the ingress proxy. */
interface Seen<Item> {
  readonly object: KubeObject;
  readonly item: Item;
}

const seen = <Item>(feed: NodeFeed<Item>): ViewSpec<Seen<Item>> => ({
  type: feed.type,
  project(object) {
    const item = feed.project(object);
    return item === undefined ? undefined : { object, item };
  },
});

const classes = seen(gatewayClassFeed);
const gateways = seen(gatewayFeed);
const listenerSets = seen(listenerSetFeed);
const policies = seen(backendPolicyFeed);
const routes = routeFeeds.map((feed) => seen(feed));

/** Only ConfigMaps with a `ca.crt` entry, which very few have. */
const caBundlesView: ViewSpec<ParsedCaBundle> = {
  type: 'configmaps',
  project(object) {
    const { data } = object as ConfigMap;
    return data?.['ca.crt'] === undefined ? undefined : readCaBundle(data);
  },
};

/** A Gateway, and the Service that it needs, if any. */
interface WantedService {
  readonly object: KubeObject;
  readonly service?: GatewayService | undefined;
}

interface GatewayViews {
  readonly classes: View<Seen<true>>;
  readonly gateways: View<Seen<GatewayItem>>;
  /** Empty if the type is not defined. */
  readonly sets: readonly View<Seen<ListenerSetItem>>[];
  readonly policies: readonly View<Seen<PolicyItem>>[];
  readonly caBundles: View<ParsedCaBundle>;
  readonly routes: readonly View<Seen<RouteItem>>[];
  readonly grants: View<GrantItem>;
  readonly labels: View<Labels>;
  readonly services: View<RoutedService>;
  readonly owned: View<OwnedService>;
  readonly secrets: View<ParsedSecret>;
  readonly nodes: View<IngressNode>;
}

export class GatewayStatuses {
  readonly #rejections: StatusError[] = [];
  readonly #warnings: GatewayWarnings;

  private constructor(
    private readonly views: GatewayViews,
    private readonly context: ControllerContext,
    private readonly records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>,
    private readonly cleanups: readonly (() => void)[],
  ) {
    this.#warnings = new GatewayWarnings(context.events);
  }

  /** Rejects while one of the types is not served yet. */
  static async open(
    context: ControllerContext,
    records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>,
    isDefined: (type: string) => boolean,
    wake: () => void,
  ): Promise<GatewayStatuses> {
    const { views } = context;
    const opened: GatewayViews = {
      classes: await views.of(classes),
      gateways: await views.of(gateways),
      sets: isDefined(listenerSets.type) ? [await views.of(listenerSets)] : [],
      policies: isDefined(policies.type) ? [await views.of(policies)] : [],
      caBundles: await views.of(caBundlesView),
      routes: await Promise.all(routes.filter(({ type }) => isDefined(type)).map((route) => views.of(route))),
      grants: await views.of<GrantItem>(grantFeed),
      labels: await views.of<Labels>(namespaceLabelFeed),
      services: await views.of(servicesView),
      owned: await views.of(ownedServicesView),
      secrets: await views.of(secretsView),
      nodes: await views.of(proxyNodesView),
    };
    const unsubscribers = Object.values(opened)
      .flat()
      .map((view: View<unknown>) =>
        view.onChange(({ before, after }) => {
          if (!deepEqual(before, after)) wake();
        }),
      );
    return new GatewayStatuses(opened, context, records, unsubscribers);
  }

  stop(): void {
    for (const end of this.cleanups) end();
  }

  /** If a write is rejected, the others are still made, and the first rejection is thrown at the end. */
  async write(client: ResourceClient, pool: readonly PoolSpan[]): Promise<void> {
    this.#rejections.length = 0;
    this.#warnings.beginRound();
    await this.#makeClass(client);
    const { classes: own, gateways: all, routes: kinds, grants, labels, services, secrets, nodes } = this.views;
    const setsOf = this.views.sets.flatMap((view) =>
      Array.from(view.all(), ([key, entry]) => ({ type: view.type, key, ...entry })),
    );
    const policiesOf = this.views.policies.flatMap((view) =>
      Array.from(view.all(), ([key, entry]) => ({ type: view.type, key, ...entry })),
    );
    const routesOf = kinds.flatMap((view) =>
      Array.from(view.all(), ([key, entry]) => ({ type: view.type, key, ...entry, name: `${entry.item.kind}/${key}` })),
    );
    const serving = Array.from(nodes.all(), ([, node]) => node);
    const ours = [...all.all()].filter(([, { item }]) => own.get(item.className) !== undefined);
    // A restarted agent does not report its proxy yet, although the proxy keeps running. Until it does, Gateways keep
    // their addresses.
    const homesOf = ({ addresses = [] }: GatewayItem) => addresses.map(nodeAddressOf);
    const nodeAddresses = servedAt(
      serving,
      ours.flatMap(([, { item }]) => homesOf(item)),
    );
    const plan = planGateways({
      addresses: nodeAddresses,
      classes: { has: (name) => own.get(name) !== undefined },
      gateways: ours.map(([key, { item }]) => [key, item] as const),
      sets: setsOf.map(({ key, item }) => [key, item] as const),
      routes: routesOf.map(({ name, item }) => [name, item] as const),
      grants: [...grants.all()],
      labelsOf: (namespace) => labelsOfNamespace(labels, namespace),
      services,
      secrets,
      policies: policiesOf.map(({ key, item }) => [key, item] as const),
      caBundles: this.views.caBundles,
    });
    // A Gateway that has moved to another class loses its Service.
    const wanted = new Map<ObjectKey, WantedService>(Array.from(all.all(), ([key, { object }]) => [key, { object }]));
    for (const [key, { object }] of own.all())
      await this.#writeStatus(client, own.type, key, object, (status: GatewayStatus | undefined, stamp) =>
        classStatus(status, stamp, object['spec']?.parametersRef),
      );
    for (const [key, { object, item }] of ours) {
      const listeners = plan.resolvedListeners.filter(({ gateway }) => gateway === key);
      const { gatewayIP, announcer } = services.get(gatewayServiceKey(key)) ?? {};
      const addresses = gatewayIP && announcer ? [gatewayIP] : gatewayIP ? [] : publishedAt(serving, homesOf(item));
      const isOpen = addresses.length > 0 && listeners.every(({ holder, misplaced }) => !holder && !misplaced);
      let accepted = 0;
      for (const { type, key: name, object: listenerSet } of setsOf) {
        const set = plan.sets.get(name);
        if (set?.gateway !== key) continue;
        const seenThere = listeners.filter(({ owner }) => owner === `ListenerSet/${name}`);
        if (isSetAccepted(set, seenThere)) accepted += 1;
        await this.#writeStatus(client, type, name, listenerSet, (status: GatewayStatus | undefined, stamp) =>
          listenerSetStatus(set, seenThere, isOpen, status, stamp),
        );
      }
      await this.#writeStatus(client, all.type, key, object, (status: GatewayStatus | undefined, stamp) =>
        gatewayStatus(plan.gateways.get(key)!, listeners, addresses, accepted, status, stamp),
      );
      this.#warnings.reportNodes(object, listeners, serving);
      const isPooled = this.views.owned.get(gatewayServiceKey(key))?.isPooled ?? false;
      const isNeedy = needsPool(item, { pool, addresses: nodeAddresses, assignments: listeners, isPooled });
      wanted.set(key, { object, service: gatewayService(object, item, isNeedy) });
    }
    for (const { type, key, object, name } of routesOf) {
      const parents = plan.parents.get(name) ?? [];
      await this.#writeStatus(client, type, key, object, (status: RouteStatus | undefined, stamp) =>
        routeStatus(parents, status, stamp),
      );
    }
    for (const { type, key, object } of policiesOf)
      await this.#writeStatus(client, type, key, object, (status: StoredPolicyStatus | undefined, stamp) =>
        policyStatus(plan.policies.get(key)!, status, stamp),
      );
    // Services are written last, because webhooks and quotas may reject them.
    for (const [key, service] of wanted) await this.#reconcileService(client, key, service);
    const [rejection] = this.#rejections;
    if (rejection) throw rejection;
  }

  async #writeStatus<Status>(
    client: ResourceClient,
    type: string,
    key: ObjectKey,
    { metadata, status }: KubeObject,
    next: (before: Status, stamp: { generation: number; now: string }) => unknown,
  ): Promise<void> {
    const stamp = { generation: metadata.generation ?? 1, now: formatTime(this.context.clock.now()) };
    const isEmpty = (value: unknown) => deepEqual(value, { parents: [] }) || deepEqual(value, { ancestors: [] });
    const wanted = next(status as Status, stamp);
    if (deepEqual(wanted, status) || (status === undefined && isEmpty(wanted))) return;
    const updated = client.updateStatus<KubeObject>(type, key, metadata.uid, (now) =>
      now.metadata.generation === metadata.generation
        ? (next(now['status'] as Status, stamp) as KubeObject['status'])
        : undefined,
    );
    await unlessGone(updated).catch((error: unknown) => {
      if (!concernsOneObject(error)) throw error;
      this.#rejections.push(error);
    });
  }

  async #reconcileService(client: ResourceClient, key: ObjectKey, { object, service }: WantedService): Promise<void> {
    await reconcileService(client, this.views.owned, { key, uid: object.metadata.uid }, service).catch(
      (error: unknown) => {
        if (!(error instanceof StatusError)) throw error;
        this.#warnings.warn(object, 'ServiceRefused', error.message);
        this.#rejections.push(error);
      },
    );
  }

  async #makeClass(client: ResourceClient): Promise<void> {
    const { records } = this;
    if ((await readIngressProxySetting(records)) !== 'on') return;
    const isDefault = () => false;
    await createClassOnce(
      { records, record: CLASS_RECORD, classes: this.views.classes, isDefault, classOf: builtInGatewayClass },
      client,
    );
  }
}
