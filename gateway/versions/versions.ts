/**
 * Gives a call for a version other than the storage version a converting cache and client, so that verbs need not know
 * about conversion.
 */
import type { CustomType } from '../../runtime/kinds/custom-type.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import { hasConversionWebhook } from '../../schemas/custom/stored-versions.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { NotImplementedError } from '../http-errors.js';
import type { GatewayDependencies, ResourceCall } from '../resource-call.js';
import { asDefined, customVersion } from './custom-version.js';
import { builtInVersion, type Version } from './version.js';
import { VersionAsks } from './version-asks.js';

const noRules = {
  handle: () =>
    Promise.reject(
      new NotImplementedError('this server does not support writes in a version other than the storage version'),
    ),
};

/** The number of objects checked per event loop turn. */
const sliceMax = 250;

export class Versions {
  /** Resolves to undefined if the stored objects need no conversion. */
  readonly #versions = new WeakMap<KindDefinition, Promise<Version | undefined>>();

  constructor(private readonly deps: GatewayDependencies) {}

  /**
   * Returns the call with the cache and client of its version. If conversion fails, rejects with the client's error.
   */
  async withVersion(call: ResourceCall): Promise<ResourceCall> {
    const version = await this.#versionOf(call.definition);
    if (!version) return call;
    const { rules = noRules } = this.deps;
    const cache = await this.#cacheOf(version);
    const { definition, versions } = version;
    const served = { definition, cache, versions };
    const client = call.client.by((actors) => new VersionAsks(version, cache, rules, actors), served);
    return { ...call, cache, client };
  }

  /** Returns undefined if the stored objects need no conversion to this version. */
  async convertedCache(definition: KindDefinition): Promise<ResourceCache | undefined> {
    const version = (definition.custom ?? definition.conversion) && (await this.#versionOf(definition));
    return version && this.#cacheOf(version);
  }

  #cacheOf(version: Version): Promise<ResourceCache> {
    const { caches, watches } = this.deps;
    return caches.converted(version, (ended) => watches.closeCache(ended));
  }

  #versionOf(definition: KindDefinition): Promise<Version | undefined> {
    let version = this.#versions.get(definition);
    if (!version) {
      version = this.#find(definition);
      this.#versions.set(definition, version);
      version.catch(() => this.#versions.delete(definition));
    }
    return version;
  }

  async #find(definition: KindDefinition): Promise<Version | undefined> {
    if (!definition.custom) return builtInVersion(definition);
    const type = this.deps.catalog.customType(definition.type);
    if (!type || (definition === type.stored && (await this.#isAsStored(type)))) return undefined;
    return customVersion(definition, type, this.deps);
  }

  /**
   * Whether all stored objects match the current CRD, which may have changed since they were written. Later writes
   * always match it. With a webhook, writes may have to convert the object for the managers of other versions.
   */
  async #isAsStored({ definition, stored }: CustomType): Promise<boolean> {
    if (hasConversionWebhook(definition) && definition.spec.versions.length > 1) return false;
    if (definition.metadata.generation === 1) return true;
    const apiVersion = apiVersionOf(stored);
    const entries = (await this.deps.caches.of(stored.type)).list();
    for (let at = 0; at < entries.length; at += sliceMax) {
      const objects = entries.slice(at, at + sliceMax).map((entry) => entry.object);
      if (objects.some((object) => object.apiVersion !== apiVersion || asDefined(object, stored) !== object))
        return false;
      await new Promise<void>((resolve) => this.deps.turn.afterThisTurn(resolve));
    }
    return true;
  }
}
