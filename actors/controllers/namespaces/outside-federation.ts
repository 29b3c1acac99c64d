/** Keeps a controller out of federated namespaces, whose objects run in members and report their status from there. */
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import type { Namespace, ObjectKey } from '../../../schemas/meta/object.js';
import { namespacesView } from './namespace-view.js';

/** The controller's keys must be `namespace/name`, or contain no slash. */
export class OutsideFederation implements Controller {
  readonly name: string;
  readonly component: string | undefined;
  readonly home: string | undefined;
  readonly concurrency: number;
  #namespaces!: View<Namespace>;

  constructor(private readonly controller: Controller) {
    this.name = controller.name;
    this.component = controller.component;
    this.home = controller.home;
    this.concurrency = controller.concurrency;
  }

  async start(context: ControllerContext): Promise<void> {
    this.#namespaces = await context.views.of(namespacesView);
    await this.controller.start(context);
  }

  stop(): void {
    this.controller.stop?.();
  }

  reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const slash = key.indexOf('/');
    if (slash < 0) return this.controller.reconcile(key, client);
    const name = key.slice(0, slash);
    const run = () =>
      isFederated(this.#namespaces.get(name)?.metadata)
        ? Promise.resolve(done)
        : this.controller.reconcile(key, client);
    // The view of namespaces may be behind the view that enqueued the key.
    return this.#namespaces.get(name) ? run() : this.#namespaces.fresh().then(run);
  }
}
