/** Sends the objects of federated namespaces to members. Nothing else is loaded until the cluster federates. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { MemberBids } from '../../../runtime/reconcile/member-bids.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { namespacesView } from '../../../actors/controllers/namespaces/namespace-view.js';
import type { Hub } from './hub.js';

export interface FederationPorts {
  readonly bids: MemberBids;
  /** The current store generation of a type. */
  readonly storeGenerationOf: (type: string) => Promise<number>;
}

export interface FederationDependencies extends FederationPorts {
  readonly kinds: KindCatalog;
}

/** The key that opens the views. */
const OPEN = '*';

export class FederationController implements Controller {
  readonly name = 'federation-controller';
  /** A reconcile may wait for the bids of a silent member. */
  readonly concurrency = 64;
  #context!: ControllerContext;
  #hub: Promise<Hub> | undefined;
  #leave = () => {};

  constructor(private readonly deps: FederationDependencies) {}

  async start(context: ControllerContext): Promise<void> {
    const { kinds } = this.deps;
    const namespaces = await context.views.of(namespacesView);
    this.#context = context;
    context.watch(namespaces, ({ metadata }) => (!this.#hub && isFederated(metadata) ? [OPEN] : []));
    // Works outlive the last federated namespace until its members have carried out the tombstones.
    const open = () => {
      if (this.#hub || kinds.byType(WORK_TYPE)) context.enqueue(OPEN);
    };
    this.#leave = kinds.onChange(open);
    open();
  }

  stop(): void {
    this.#leave();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    this.#hub ??= import('./hub.js').then(({ Hub }) => new Hub(this.deps, this.#context));
    const hub = await this.#hub;
    await hub.open();
    return key === OPEN ? done : hub.reconcile(key, client);
  }
}
