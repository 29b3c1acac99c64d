/**
 * A controller for the simulated hosts, which maintains a ServiceAccount for each ConfigMap of the users. Each
 * reconcile checks the guarantees that views give to controllers.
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
import type { ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { Written } from '../../../schemas/messages/resource.js';
import { readMetadata } from '../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { World } from '../../../simulator/world/world.js';
import type { HostAudit } from './host-audit.js';

export const MIRRORED = 'configmaps';
export const MIRRORS = 'serviceaccounts';
const NAMESPACE = 'mirror';

const configMaps: ViewSpec<string> = {
  type: MIRRORED,
  project: ({ metadata: { namespace, uid } }) => (namespace === 'default' ? uid : undefined),
};
const accounts: ViewSpec<string> = {
  type: MIRRORS,
  project: ({ metadata: { namespace, uid } }) => (namespace === NAMESPACE ? uid : undefined),
};

const accountsByMetadata: ViewSpec<string> = {
  ...accounts,
  ofTies: ({ namespace, uid }) => (namespace === NAMESPACE ? uid : undefined),
};

export class MirrorController implements Controller {
  readonly name = 'mirror';
  readonly concurrency = 2;
  /** The newest revision of each type when the shard was claimed. */
  readonly #claimedAt: ReadonlyMap<string, number>;
  readonly #losses: number;
  /** Maps a key to the resourceVersion of the last ServiceAccount that its reconcile created or deleted. */
  readonly #own = new Map<string, string>();
  #configMaps!: View<string>;
  #accounts!: View<string>;
  #count = 0;
  /** Half of the controllers see their ServiceAccounts through the metadata feed. */
  readonly #readsMetadata: boolean;

  constructor(
    private readonly life: string,
    private readonly world: World,
    private readonly audit: HostAudit,
    private readonly caches: ResourceCaches,
    private readonly chance: () => number,
  ) {
    this.#claimedAt = new Map([MIRRORED, MIRRORS].map((type) => [type, audit.newest(type)]));
    this.#losses = audit.losses;
    this.#readsMetadata = chance() < 0.5;
  }

  async start(context: ControllerContext): Promise<void> {
    this.#accounts = await context.views.of(this.#readsMetadata ? accountsByMetadata : accounts);
    this.#configMaps = await context.views.of(configMaps);
    this.#mustSeeTheClaim();
    context.watch(this.#configMaps, (_, key) => [key]);
    context.watch(this.#accounts, (_, key) => [key.replace(NAMESPACE, 'default')]);
  }

  async reconcile(key: string, client: ResourceClient): Promise<Outcome> {
    this.#mustSeeTheClaim();
    this.#mustSeeOwnWrites(key);
    this.#mustMatchTheLog(key.replace('default', NAMESPACE));
    const mirror = key.replace('default', NAMESPACE);
    const [wanted, found] = [this.#configMaps.get(key), this.#accounts.get(mirror)];
    if (wanted !== undefined && found === undefined)
      this.#wrote(key, await client.create(MIRRORS, this.#draft(mirror)));
    else if (wanted === undefined && found !== undefined)
      this.#wrote(key, await client.delete(MIRRORS, mirror, { preconditions: { uid: found } }));
    else return done;
    return again(this.chance() * 10);
  }

  #draft(mirror: string): KubeObject {
    const name = mirror.slice(NAMESPACE.length + 1);
    const op = `mirror.${this.life}.${++this.#count}.${Math.round(this.world.elapsedMs)}`;
    const metadata = { namespace: NAMESPACE, name, annotations: { op } };
    return { kind: 'ServiceAccount', apiVersion: 'v1', metadata } as unknown as KubeObject;
  }

  #wrote(key: string, { stored }: Written): void {
    this.#own.set(key, stored.resourceVersion);
  }

  #cacheOf(type: string): ResourceCache {
    return (type === MIRRORS && this.#readsMetadata ? this.caches.metadata! : this.caches).loaded(type)!;
  }

  /** Checks that the view has the object that the change log has at the view's revision. */
  #mustMatchTheLog(mirror: string): void {
    const { resourceVersion, revision } = this.#cacheOf(MIRRORS);
    const { audit } = this;
    if (audit.standsOn(MIRRORS, resourceVersion) === undefined || audit.isLost(MIRRORS, resourceVersion)) return;
    const last = audit.log(MIRRORS).findLast(({ entry }) => entry.revision <= revision && entry.key === mirror)?.entry;
    const uid = last?.kind === 'put' ? readMetadata(last.bytes!).uid : undefined;
    if (this.#accounts.get(mirror) !== uid)
      this.world.broken('a view is the state at its revision', `${this.life}: ${mirror} at ${resourceVersion}`);
  }

  /** Checks that the caches have all commits from before the claim, unless the store has since lost writes. */
  #mustSeeTheClaim(): void {
    if (this.#losses !== this.audit.losses) return;
    for (const [type, newest] of this.#claimedAt) {
      const { revision } = this.#cacheOf(type);
      if (revision < newest)
        this.world.broken(
          'a controller sees all writes before its claim',
          `${this.life}: ${type} at ${revision}, not ${newest}`,
        );
    }
  }

  #mustSeeOwnWrites(key: string): void {
    const own = this.#own.get(key);
    if (own === undefined) return;
    const { storeGeneration, revision } = decodeResourceVersion(own)!;
    const cache = this.#cacheOf(MIRRORS);
    if (
      cache.storeGeneration < storeGeneration ||
      (cache.storeGeneration === storeGeneration && cache.revision < revision)
    )
      this.world.broken(
        'a controller sees its own writes',
        `${this.life}: ${key} at ${cache.storeGeneration}/${cache.revision}, after ${own}`,
      );
  }
}
