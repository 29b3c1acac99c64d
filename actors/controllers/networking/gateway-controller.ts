/**
 * Writes the status of Gateway API objects. Most clusters do not define these types, so the implementation is loaded
 * only once they exist.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { gatewayTypes, newerGatewayTypes } from '../../../schemas/messages/gateway-feeds.js';
import type { PoolSpan } from '../../../schemas/addresses/balancer-pool.js';
import type { GatewayStatuses } from './gateway-statuses.js';

/** The single key for all objects, because any of them may affect any other. */
const ALL = '*';
const COLLECT_MS = 100;

export class GatewayController implements Controller {
  readonly name = 'gateway-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #statuses: GatewayStatuses | undefined;
  /** Counts type changes, to detect views that became stale while they were being opened. */
  #changes = 0;
  #leave = () => {};

  constructor(
    private readonly kinds: KindCatalog,
    private readonly records: Pick<SnapshotStore, 'getRecord' | 'putRecordIfAbsent'>,
    private readonly pool: readonly PoolSpan[] = [],
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#leave = this.kinds.onChange((type) => {
      if (!gatewayTypes.includes(type) && !newerGatewayTypes.includes(type)) return;
      this.#forget(); // The views of a type that was deleted and defined again are stale.
      this.#wake();
    });
    if (this.#isDefined) this.#wake();
  }

  stop(): void {
    this.#leave();
    this.#forget();
  }

  #forget(): void {
    this.#changes++;
    this.#statuses?.stop();
    this.#statuses = undefined;
  }

  get #isDefined(): boolean {
    return gatewayTypes.every(this.#isKnown);
  }

  readonly #isKnown = (type: string): boolean => this.kinds.byType(type) !== undefined;

  readonly #wake = (): void => this.#context.enqueue(ALL, COLLECT_MS);

  async reconcile(_: string, client: ResourceClient): Promise<Outcome> {
    if (!this.#isDefined) return done;
    const { GatewayStatuses: Statuses } = await import('./gateway-statuses.js');
    const changes = this.#changes;
    // A type is served shortly after it is defined. Until then this fails and is retried.
    const statuses = this.#statuses ?? (await Statuses.open(this.#context, this.records, this.#isKnown, this.#wake));
    if (changes !== this.#changes) {
      statuses.stop(); // The change has already enqueued another run.
      return done;
    }
    this.#statuses = statuses;
    await statuses.write(client, this.pool);
    return done;
  }
}
