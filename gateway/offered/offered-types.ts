/**
 * Installs the bundled Gateway API CRDs on first use. Discovery lists the types from the start, but a cluster that
 * never requests them keeps nothing in its store or in memory. If a user installs another version or channel, the
 * bundled CRDs are never added to it.
 */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { CustomType } from '../../runtime/kinds/custom-type.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { customKinds } from '../../schemas/custom/custom-kinds.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import { customResourceDefinition } from '../../schemas/custom/custom-resource-definition.js';
import { gatewayClassFeed } from '../../schemas/messages/gateway-feeds.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { gatewayApiNames } from './gateway-api-names.js';

export interface OfferedTypesDependencies {
  readonly catalog: KindCatalog;
  readonly caches: ResourceCaches;
  readonly client: ResourceClient;
  readonly clock: Clock;
}

/** The timeout for the new CRDs to be served, which usually takes a second or two. */
const SERVED_WITHIN_MS = 15_000;
/** The wait for the GatewayClass is short, because none is created if the ingress proxy is disabled. */
const CLASS_WITHIN_MS = 2_000;
const CHECK_INTERVAL_MS = 20;
const VERSION = 'v1.6.3';
const NOTE = 'gateway.networking.k8s.io/';

const isOurs = ({ metadata: { annotations = {} } }: KubeObject): boolean =>
  annotations[`${NOTE}bundle-version`] === VERSION && annotations[`${NOTE}channel`] === 'standard';

export class OfferedTypes {
  #defining: Promise<void> | undefined;

  constructor(private readonly deps: OfferedTypesDependencies) {
    deps.catalog.offer((defined) => this.#missing(defined).flatMap(customKinds));
  }

  /**
   * Installs the group's missing CRDs and resolves once they are served. Returns undefined if there is nothing to do.
   */
  ensureDefined(group: string): Promise<void> | undefined {
    if (group !== gatewayApiNames[0]!.spec.group) return undefined;
    const { catalog } = this.deps;
    const isComplete = () => this.#missing(catalog.customTypes).length === 0;
    if (!this.#defining && isComplete()) return undefined;
    this.#defining ??= this.#define().finally(() => (this.#defining = undefined));
    return this.#defining;
  }

  /** Returns the CRDs to install: none if any existing one is from another version or channel. */
  #missing(defined: ReadonlyMap<string, CustomType>) {
    const known = gatewayApiNames.flatMap(({ metadata }) => defined.get(metadata.name)?.definition ?? []);
    return known.every(isOurs) ? gatewayApiNames.filter(({ metadata }) => !defined.has(metadata.name)) : [];
  }

  async #define(): Promise<void> {
    const { catalog, caches, client, clock } = this.deps;
    const { gatewayApiDefinitions } = await import('./gateway-api-definitions.js');
    const missing = new Set(this.#missing(catalog.customTypes).map(({ metadata }) => metadata.name));
    const drafts = gatewayApiDefinitions().filter(({ metadata }) => missing.has(metadata.name));
    await Promise.all(
      drafts.map((draft) =>
        client.create(customResourceDefinition.type, draft).catch((error: unknown) => {
          if (!(error instanceof StatusError) || error.code !== 409) throw error; // Another gateway created it first.
        }),
      ),
    );
    const end = clock.monotonic() + SERVED_WITHIN_MS;
    const isServed = (type: string) => (catalog.customType(type)?.served.length ?? 0) > 0;
    while (![...missing].every(isServed)) {
      if (clock.monotonic() > end) throw new ServiceUnavailableError('the Gateway API is not served yet: try again');
      await sleep(clock, CHECK_INTERVAL_MS);
    }
    // Troupe's GatewayClass is created shortly afterwards, and is usually the first object that users request.
    const classes = await caches.of(gatewayClassFeed.type);
    for (const deadlineMs = clock.monotonic() + CLASS_WITHIN_MS; classes.size === 0 && clock.monotonic() < deadlineMs; )
      await sleep(clock, CHECK_INTERVAL_MS);
  }
}
