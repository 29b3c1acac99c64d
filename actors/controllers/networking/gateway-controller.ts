/** Says of the Gateway API's objects what the edge makes of them. Most clusters have no such types: what does the work is read when they are defined. */
import type { ResourceClient } from '../../../runtime/admission/resource-client.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { gatewayTypes, newerGatewayTypes } from '../../../schemas/messages/gateway-feeds.js';
import type { PoolSpan } from '../../../schemas/network/balancer-pool.js';
import type { GatewayStatuses } from './gateway-statuses.js';

/** All of them together: what one says may concern any other. */
const ALL = '*';
const COLLECT_MS = 100;

export class GatewayController implements Controller {
  readonly name = 'gateway-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #statuses: GatewayStatuses | undefined;
  /** Counts what makes opened views those of another time. */
  #changes = 0;
  #leave = () => {};

  constructor(
    private readonly kinds: KindCatalog,
    private readonly records: Pick<SnapshotStore, 'getRecord' | 'keepRecord'>,
    private readonly pool: readonly PoolSpan[] = [],
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#leave = this.kinds.onChange((type) => {
      if (!gatewayTypes.includes(type) && !newerGatewayTypes.includes(type)) return;
      this.#forget(); // A type that went and came back has other objects.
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
    // A type is served a moment after it was defined: until then this fails, and is tried again.
    const statuses = this.#statuses ?? (await Statuses.open(this.#context, this.records, this.#isKnown, this.#wake));
    if (changes !== this.#changes) {
      statuses.stop(); // What has changed meanwhile has called for another run.
      return done;
    }
    this.#statuses = statuses;
    await statuses.write(client, this.pool);
    return done;
  }
}
