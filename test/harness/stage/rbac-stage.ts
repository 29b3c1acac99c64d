/** Roles and bindings without a cluster. */
import { RbacAuthorizer } from '../../../gateway/access/rbac/rbac-authorizer.js';
import { LiveViews } from '../../../runtime/views/live-views.js';
import type { User } from '../../../gateway/access/user.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { FakeCache } from './gateway-fakes.js';
import type { ModelObject, ModelRequest } from '../../reference/model/rbac-model.js';
import { pinnedCaches } from './pinned-caches.js';

const RBAC = 'rbac.authorization.k8s.io';

export class RbacStage {
  readonly authorizer = new RbacAuthorizer();
  readonly #caches = new Map<string, FakeCache>();

  static async with(...objects: readonly ModelObject[]): Promise<RbacStage> {
    const stage = new RbacStage();
    for (const object of objects) stage.put(object);
    const of = async (type: string) => stage.#cache(type);
    const loaded = (type: string) => stage.#cache(type);
    await stage.authorizer.follow(new LiveViews(pinnedCaches({ of, loaded })));
    return stage;
  }

  #cache(type: string): FakeCache {
    const cache = this.#caches.get(type) ?? new FakeCache();
    this.#caches.set(type, cache);
    return cache;
  }

  put(object: ModelObject): void {
    const metadata = { uid: '', resourceVersion: '', creationTimestamp: '', ...object.metadata };
    const stored: KubeObject = { apiVersion: `${RBAC}/v1`, ...object, metadata };
    this.#cache(typeOf(object)).put(stored);
  }

  allows(user: User, request: Omit<ModelRequest, 'user' | 'groups'>): boolean {
    const { subresource, namespace, name, path, ...asked } = request;
    const attributes = { ...asked, user, version: 'v1', subresource, namespace, name };
    return this.authorizer.authorize(path === undefined ? attributes : { ...attributes, path }).allowed;
  }

  remove(object: ModelObject): void {
    const { name, namespace } = object.metadata;
    this.#cache(typeOf(object)).remove(namespace === undefined ? name : `${namespace}/${name}`);
  }
}

const typeOf = ({ kind }: ModelObject) => `${kind.toLowerCase()}s.${RBAC}`;
