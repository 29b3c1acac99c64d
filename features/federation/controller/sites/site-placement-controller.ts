/** Runs the workloads of a namespace for sites once in each selected site. The rest is loaded by the first such namespace. */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { isForSites } from '../../../../schemas/federation/federated-namespace.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { namespacesView } from '../../../../actors/controllers/namespaces/namespace-view.js';
import type { SitePlacer } from './site-placer.js';

/** The key that opens the views. */
const OPEN = '*';

export class SitePlacementController implements Controller {
  readonly name = 'site-placement-controller';
  /** Each reconcile writes its copies in parallel. */
  readonly concurrency = 4;
  #context!: ControllerContext;
  #placer: Promise<SitePlacer> | undefined;
  #leave = () => {};

  constructor(private readonly kinds: KindCatalog) {}

  async start(context: ControllerContext): Promise<void> {
    const namespaces = await context.views.of(namespacesView);
    this.#context = context;
    context.watch(namespaces, ({ metadata }) => (!this.#placer && isForSites(metadata) ? [OPEN] : []));
    this.#leave = this.kinds.onChange(() => {
      if (this.#placer) context.enqueue(OPEN);
    });
  }

  stop(): void {
    this.#leave();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    this.#placer ??= import('./site-placer.js').then(({ SitePlacer }) => new SitePlacer(this.kinds, this.#context));
    const placer = await this.#placer;
    await placer.open();
    return key === OPEN ? done : placer.reconcile(key, client);
  }
}
