/**
 * Installs the bundled CRDs of an API group on first use. Discovery lists the types from the start, but a cluster that
 * never requests them keeps nothing in its store or in memory. If a user installs another version or channel, the
 * bundled CRDs are never added to it.
 */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { CustomType } from '../../runtime/kinds/custom-type.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { customKinds } from '../../schemas/custom/custom-kinds.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';
import { customResourceDefinition } from '../../schemas/custom/custom-resource-definition.js';
import type { Bundle } from './bundles.js';
import { updateSchemas } from './update-schemas.js';

export interface OfferedTypesDependencies {
  readonly catalog: KindCatalog;
  readonly caches: ResourceCaches;
  readonly client: ResourceClient;
  readonly clock: Clock;
}

interface OfferedPath {
  readonly group: string;
  readonly version: string;
  readonly resource?: string;
}

/** The timeout for the new CRDs to be served, which usually takes a second or two. */
const SERVED_WITHIN_MS = 15_000;
const CHECK_INTERVAL_MS = 20;

/**
 * Returns the CRDs to install: none if any existing one is from another version or channel. One that is not established
 * yet counts as missing, so that it stays in discovery and requests wait for it, whichever gateway has created it.
 */
function missingOf(bundle: Bundle, defined: ReadonlyMap<string, CustomType>) {
  const known = bundle.names.flatMap(({ metadata }) => defined.get(metadata.name)?.definition ?? []);
  const isOurs = known.every((installed) => bundle.isOurs(installed));
  return isOurs ? bundle.names.filter(({ metadata }) => !defined.get(metadata.name)?.served.length) : [];
}

export class OfferedTypes {
  /** The installations in progress. */
  readonly #defining = new Map<Bundle, Promise<void>>();

  constructor(
    private readonly deps: OfferedTypesDependencies,
    private readonly bundles: readonly Bundle[],
  ) {
    deps.catalog.offer((defined) => bundles.flatMap((bundle) => missingOf(bundle, defined)).flatMap(customKinds));
    updateSchemas(deps, bundles);
  }

  /**
   * Installs the missing CRDs of the resource's bundle, or else of all bundles that serve the group's version, and
   * resolves once they are served. Returns undefined if there is nothing to do.
   */
  ensureDefined({ group, version, resource }: OfferedPath): Promise<unknown> | undefined {
    const isWanted = ({ spec }: CustomResourceDefinition) =>
      spec.group === group &&
      (resource === undefined ? spec.versions.some(({ name }) => name === version) : spec.names.plural === resource);
    const pending = this.bundles.flatMap((bundle) => (bundle.names.some(isWanted) && this.#ensure(bundle)) || []);
    return pending.length > 0 ? Promise.all(pending) : undefined;
  }

  #ensure(bundle: Bundle): Promise<void> | undefined {
    if (!this.#defining.has(bundle) && missingOf(bundle, this.deps.catalog.customTypes).length > 0) {
      const defining = this.#define(bundle).finally(() => this.#defining.delete(bundle));
      this.#defining.set(bundle, defining);
    }
    return this.#defining.get(bundle);
  }

  async #define(bundle: Bundle): Promise<void> {
    const { catalog, caches, client, clock } = this.deps;
    const definitions = await bundle.load();
    const missing = new Set(missingOf(bundle, catalog.customTypes).map(({ metadata }) => metadata.name));
    const drafts = definitions.filter(({ metadata }) => missing.has(metadata.name));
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
      if (clock.monotonic() > end) throw new ServiceUnavailableError(`${bundle.title} is not served yet: try again`);
      await sleep(clock, CHECK_INTERVAL_MS);
    }
    await bundle.settle?.(caches, clock);
  }
}
