/** Looks up the desired replica count of a pod's controller, for any kind with a scale subresource. */
import { scaleOfKind } from '../../../schemas/kinds/custom-scale.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { controllerOf, keyOf, type KubeObject, type OwnerReference } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import { kindOfOwner } from '../cleanup/owner-states.js';

export interface WorkloadScale {
  readonly namespace: string;
  readonly uid: string;
  readonly replicas: number;
  readonly controller: OwnerReference | undefined;
}

const projectScale = (object: KubeObject): WorkloadScale => ({
  namespace: object.metadata.namespace ?? '',
  uid: object.metadata.uid,
  replicas: object['spec']?.replicas ?? 1,
  controller: controllerOf(object),
});

const specs = new Map<string, ViewSpec<WorkloadScale>>();

/** Memoized, so that each type has a single spec. */
function scalesView(type: string): ViewSpec<WorkloadScale> {
  let spec = specs.get(type);
  if (!spec) specs.set(type, (spec = { type, project: projectScale }));
  return spec;
}

const isScalable = ({ subresources }: KindDefinition): boolean => subresources.some(({ name }) => name === 'scale');

export class WorkloadScales {
  /**
   * Views of the built-in scalable types. Custom controllers are read on demand, because they are rare and their type
   * may be defined at any time.
   */
  readonly #views = new Map<string, View<WorkloadScale>>();

  constructor(private readonly kinds: KindCatalog) {}

  async open(views: Views): Promise<readonly View<WorkloadScale>[]> {
    const builtIn = this.kinds.stored.filter(({ type }) => !this.kinds.customType(type));
    for (const { type } of builtIn.filter(isScalable)) this.#views.set(type, await views.of(scalesView(type)));
    return [...this.#views.values()];
  }

  /**
   * Returns the scale of the controller, or of the Deployment that owns it, or undefined if there is none. Throws
   * InternalError if the object does not specify a replica count.
   */
  async of(controller: OwnerReference, namespace: string, client: ResourceClient): Promise<WorkloadScale | undefined> {
    const scale = this.#seen(controller, namespace) ?? (await this.#read(controller, namespace, client));
    const above = scale?.controller && this.#seen(scale.controller, namespace);
    return above ?? scale;
  }

  #seen(owner: OwnerReference, namespace: string): WorkloadScale | undefined {
    const kind = kindOfOwner(this.kinds, owner);
    const found = kind && this.#views.get(kind.type)?.get(keyOf(namespace, owner.name));
    return found?.uid === owner.uid ? found : undefined;
  }

  async #read(owner: OwnerReference, namespace: string, client: ResourceClient): Promise<WorkloadScale | undefined> {
    const kind = kindOfOwner(this.kinds, owner);
    if (!kind?.namespaced || !isScalable(kind)) return undefined;
    const object = (await client.read(kind.type, keyOf(namespace, owner.name)))?.object;
    if (object?.metadata.uid !== owner.uid) return undefined;
    return { ...projectScale(object), replicas: scaleOfKind(object, kind)['spec'].replicas ?? 0 };
  }
}
