/**
 * Keeps a controller out of federated namespaces, whose objects run in members and report their status from there. In a
 * namespace for sites, it skips only the objects that run as copies.
 */
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isFederated, isForSites } from '../../../schemas/federation/federated-namespace.js';
import { runsAsCopies } from '../../../schemas/federation/site-copies.js';
import type { Namespace, ObjectKey } from '../../../schemas/meta/object.js';
import { namespacesView } from './namespace-view.js';

const specs = new Map<string, ViewSpec<true>>();

function originalsView(type: string): ViewSpec<true> {
  if (!specs.has(type)) specs.set(type, { type, project: (object) => runsAsCopies(type, object) || undefined });
  return specs.get(type)!;
}

/** The controller's keys must be `namespace/name`, or contain no slash. */
export class OutsideFederation implements Controller {
  readonly name: string;
  readonly component: string | undefined;
  readonly home: string | undefined;
  readonly concurrency: number;
  #namespaces!: View<Namespace>;
  #views!: Views;
  #originals: View<true> | undefined;

  /**
   * `copiedType` is the type of the controller's keys, if sites get copies of it. A controller that `handlesMembers`
   * decides for itself what to do in a federated namespace.
   */
  constructor(
    private readonly controller: Controller,
    private readonly copiedType?: string,
    private readonly handlesMembers = false,
  ) {
    this.name = controller.name;
    this.component = controller.component;
    this.home = controller.home;
    this.concurrency = controller.concurrency;
  }

  async start(context: ControllerContext): Promise<void> {
    this.#namespaces = await context.views.of(namespacesView);
    this.#views = context.views;
    await this.controller.start(context);
  }

  stop(): void {
    this.controller.stop?.();
  }

  reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const slash = key.indexOf('/');
    if (slash < 0) return this.controller.reconcile(key, client);
    const name = key.slice(0, slash);
    const run = () => {
      if (!this.handlesMembers && isFederated(this.#namespaces.get(name)?.metadata)) return Promise.resolve(done);
      return this.copiedType && isForSites(this.#namespaces.get(name)?.metadata)
        ? this.#reconcileUnlessCopied(this.copiedType, key, client)
        : this.controller.reconcile(key, client);
    };
    // The view of namespaces may be behind the view that enqueued the key.
    return this.#namespaces.get(name) ? run() : this.#namespaces.fresh().then(run);
  }

  /** The view has the same cache as the controller's own, so it is never behind that one. */
  async #reconcileUnlessCopied(type: string, key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    this.#originals ??= await this.#views.of(originalsView(type));
    return this.#originals.get(key) ? done : this.controller.reconcile(key, client);
  }
}
