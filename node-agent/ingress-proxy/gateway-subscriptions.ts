/** This node's subscriptions to Gateways, their routes and related objects. */
import { type GatewayPlan, planGateways } from '../../networking/gateway-api/gateway-plan.js';
import {
  gatewayCaConfigMaps,
  gatewaySecrets,
  policyCaConfigMaps,
} from '../../networking/gateway-api/gateway-secrets.js';
import type { GatewaySources } from '../../networking/gateway-api/gateway-sources.js';
import {
  backendPolicyFeed,
  gatewayClassFeed,
  gatewayFeed,
  grantFeed,
  listenerSetFeed,
  labelsOfNamespace,
  namespaceLabelFeed,
  routeFeeds,
} from '../../schemas/messages/gateway-feeds.js';
import { INITIAL_POSITION } from '../../schemas/messages/node-link-feeds.js';
import type { FeedSubscriptions } from '../feeds/feed-subscriptions.js';

export class GatewaySubscriptions {
  readonly #classes;
  readonly #gateways;
  readonly #sets;
  readonly #policies;
  readonly #routes;
  readonly #grants;
  readonly #labels;

  constructor(feeds: Pick<FeedSubscriptions, 'subscribe'>, onChange: () => void) {
    this.#classes = feeds.subscribe(gatewayClassFeed);
    this.#gateways = feeds.subscribe(gatewayFeed);
    this.#sets = feeds.subscribe(listenerSetFeed);
    this.#policies = feeds.subscribe(backendPolicyFeed);
    this.#routes = routeFeeds.map((feed) => feeds.subscribe(feed));
    this.#grants = feeds.subscribe(grantFeed);
    this.#labels = feeds.subscribe(namespaceLabelFeed);
    for (const feed of this.#all) feed.onChange(onChange);
  }

  get #all() {
    return [this.#classes, this.#gateways, this.#sets, this.#policies, ...this.#routes, this.#grants, this.#labels];
  }

  get isKnown(): boolean {
    return this.#all.every(({ position }) => position !== INITIAL_POSITION);
  }

  /** The keys of the Secrets that served Gateways refer to. */
  get secrets(): string[] {
    const own = this.#own;
    const sets = own.length > 0 ? [...this.#sets.items] : [];
    return [...own, ...sets].flatMap(([key, item]) => gatewaySecrets(key, item));
  }

  /** The keys of the CA ConfigMaps that Gateways and policies refer to. */
  get caBundles(): string[] {
    const own = this.#own;
    const policies = own.length > 0 ? [...this.#policies.items] : [];
    return [
      ...own.flatMap(([key, item]) => gatewayCaConfigMaps(key, item)),
      ...policies.flatMap(([key, item]) => policyCaConfigMaps(key, item)),
    ];
  }

  get #own() {
    return [...this.#gateways.items].filter(([, { className }]) => this.#classes.items.has(className));
  }

  plan(sources: Pick<GatewaySources, 'services' | 'secrets' | 'caBundles' | 'addresses'>): GatewayPlan {
    return planGateways({
      ...sources,
      classes: this.#classes.items,
      gateways: this.#gateways.items,
      sets: this.#sets.items,
      policies: this.#policies.items,
      routes: this.#routes.flatMap(({ items }) =>
        Array.from(items, ([key, route]) => [`${route.kind}/${key}`, route] as const),
      ),
      grants: [...this.#grants.items],
      labelsOf: (namespace) => labelsOfNamespace(this.#labels.items, namespace),
    });
  }
}
