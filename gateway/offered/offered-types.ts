/**
 * Makes each enabled bundle of CRDs appear installed from the start. Discovery and OpenAPI v2 describe it without the
 * store. Any other request that could show a difference first stores its CRDs, so until then it costs no memory. If a
 * user installs another version or channel, the bundled CRDs are never added to it.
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
import type { KindDefinition } from '../../schemas/kinds/kind.js';

export interface OfferedTypesDependencies {
  readonly catalog: KindCatalog;
  readonly caches: ResourceCaches;
  readonly client: ResourceClient;
  readonly clock: Clock;
}

interface Installation {
  readonly stored: Promise<unknown>;
  readonly served: Promise<void>;
}

interface OfferedPath {
  readonly group: string;
  readonly version: string;
  readonly resource?: string;
}

/** The timeout for the new CRDs to be served, which usually takes a second or two. Requests may take a minute. */
const SERVED_WITHIN_MS = 55_000;
/** A request for the CRDs themselves waits less, because it can be answered even if no controller establishes them. */
const ESTABLISHED_WITHIN_MS = 10_000;
/** How long a deleted CRD stays absent, so that a client that waits for the deletion sees it. */
const DELETED_FOR_MS = 30_000;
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

const servedKindsOf = (definition: CustomResourceDefinition): readonly KindDefinition[] =>
  customKinds(definition).filter(({ version }) =>
    definition.spec.versions.some(({ name, served }) => served && name === version),
  );

export class OfferedTypes {
  /** The installations in progress. */
  readonly #defining = new Map<Bundle, Installation>();
  readonly #deletedMs = new Map<Bundle, number>();
  /** The kinds, with their schemas, of the bundles that are not installed. */
  readonly #described = new Map<Bundle, readonly KindDefinition[]>();
  #enabled: readonly Bundle[] = [];

  constructor(
    private readonly deps: OfferedTypesDependencies,
    private readonly bundles: readonly Bundle[],
  ) {
    this.setDisabled([]);
    updateSchemas(deps, bundles);
    deps.catalog.onChange((type) => {
      const bundle = this.bundleOf(type);
      if (!bundle) return;
      this.#described.delete(bundle);
      if (!deps.catalog.customType(type)) this.#deletedMs.set(bundle, deps.clock.monotonic());
    });
  }

  /** CRDs that are already stored stay served. */
  setDisabled(names: readonly string[]): void {
    const enabled = this.bundles.filter(({ name }) => !names.includes(name));
    if (enabled.length === this.#enabled.length && enabled.every((bundle) => this.isEnabled(bundle))) return;
    this.#enabled = enabled;
    this.deps.catalog.offer((defined) => enabled.flatMap((bundle) => missingOf(bundle, defined)).flatMap(customKinds));
  }

  isEnabled(bundle: Bundle): boolean {
    return this.#enabled.includes(bundle);
  }

  /** Returns the bundle, enabled or not, that has a CRD of this name. */
  bundleOf(type: string): Bundle | undefined {
    return this.bundles.find(({ names }) => names.some(({ metadata }) => metadata.name === type));
  }

  /** Returns the kinds that are offered but not served yet, with their schemas. Stores nothing. */
  async describeMissing(): Promise<readonly KindDefinition[]> {
    const kinds: KindDefinition[] = [];
    for (const bundle of this.#enabled) {
      if (missingOf(bundle, this.deps.catalog.customTypes).length === 0) continue;
      const described = this.#described.get(bundle) ?? (await this.#loadMissing(bundle)).flatMap(servedKindsOf);
      this.#described.set(bundle, described);
      kinds.push(...described);
    }
    return kinds;
  }

  /** Installs the bundles that have a wanted CRD. Returns a message for each that could not be stored. */
  async ensureStored(isWanted: (definition: CustomResourceDefinition) => boolean): Promise<readonly string[]> {
    const { catalog, clock } = this.deps;
    const isDue = (bundle: Bundle): boolean =>
      clock.monotonic() >= (this.#deletedMs.get(bundle) ?? Number.NEGATIVE_INFINITY) + DELETED_FOR_MS &&
      missingOf(bundle, catalog.customTypes).some(({ metadata }) => !catalog.customType(metadata.name));
    const wanted = this.#enabled.filter(
      (bundle) => (this.#defining.has(bundle) || isDue(bundle)) && bundle.names.some(isWanted),
    );
    const failures = await Promise.all(
      wanted.map((bundle) =>
        this.#waitBriefly(this.#ensure(bundle)!).then(
          () => [],
          (error: Error) => [`failed to install the CRDs of ${bundle.title}: ${error.message}`],
        ),
      ),
    );
    return failures.flat();
  }

  async #waitBriefly({ stored, served }: Installation): Promise<void> {
    await stored;
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const timer = this.deps.clock.after(ESTABLISHED_WITHIN_MS, resolve);
    await Promise.race([served, timeout]).finally(() => timer.cancel());
  }

  /**
   * Installs the missing CRDs of the resource's bundle, or else of all bundles that serve the group's version, and
   * resolves once they are served. Returns undefined if there is nothing to do.
   */
  ensureDefined({ group, version, resource }: OfferedPath): Promise<unknown> | undefined {
    const isWanted = ({ spec }: CustomResourceDefinition) =>
      spec.group === group &&
      (resource === undefined ? spec.versions.some(({ name }) => name === version) : spec.names.plural === resource);
    const pending = this.#enabled.flatMap(
      (bundle) => (bundle.names.some(isWanted) && this.#ensure(bundle)?.served) || [],
    );
    return pending.length > 0 ? Promise.all(pending) : undefined;
  }

  #ensure(bundle: Bundle): Installation | undefined {
    if (!this.#defining.has(bundle) && missingOf(bundle, this.deps.catalog.customTypes).length > 0) {
      const stored = this.#store(bundle);
      const served = stored
        .then((types) => this.#waitUntilServed(bundle, types))
        .finally(() => this.#defining.delete(bundle));
      served.catch(() => {}); // A request may wait only for `stored`.
      this.#defining.set(bundle, { stored, served });
    }
    return this.#defining.get(bundle);
  }

  async #loadMissing(bundle: Bundle): Promise<readonly CustomResourceDefinition[]> {
    const definitions = await bundle.load();
    const missing = new Set(missingOf(bundle, this.deps.catalog.customTypes).map(({ metadata }) => metadata.name));
    return definitions.filter(({ metadata }) => missing.has(metadata.name));
  }

  /** Returns the names of the CRDs that were missing. */
  async #store(bundle: Bundle): Promise<readonly string[]> {
    const { client } = this.deps;
    const drafts = await this.#loadMissing(bundle);
    await Promise.all(
      drafts.map((draft) =>
        client.create(customResourceDefinition.type, draft).catch((error: unknown) => {
          if (!(error instanceof StatusError) || error.code !== 409) throw error; // Another gateway created it first.
        }),
      ),
    );
    return drafts.map(({ metadata }) => metadata.name);
  }

  async #waitUntilServed(bundle: Bundle, types: readonly string[]): Promise<void> {
    const { catalog, caches, clock } = this.deps;
    const end = clock.monotonic() + SERVED_WITHIN_MS;
    const isServed = (type: string) => (catalog.customType(type)?.served.length ?? 0) > 0;
    while (!types.every(isServed)) {
      if (clock.monotonic() > end) throw new ServiceUnavailableError(`${bundle.title} is not served yet: try again`);
      await sleep(clock, CHECK_INTERVAL_MS);
    }
    await bundle.settle?.(caches, clock);
  }
}
