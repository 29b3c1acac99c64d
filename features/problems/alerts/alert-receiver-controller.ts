/** Searches for problems every ten seconds while an AlertReceiver exists. Without one it reads nothing else. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { ALERT_RECEIVER_TYPE, type AlertReceiver } from '../../../schemas/monitoring/alert-receiver.js';
import type { AlertPoster, AlertPosterDependencies } from './alert-poster.js';

export type AlertDependencies = Omit<AlertPosterDependencies, 'clock' | 'kinds'>;

const PERIOD_MS = 10_000;
/** The key that opens the view. No object has this name. */
const OPEN = '*';

const receiversView: ViewSpec<AlertReceiver> = {
  type: ALERT_RECEIVER_TYPE,
  project: (object) => object as AlertReceiver,
};

export class AlertReceiverController implements Controller {
  readonly name = 'alert-receiver-controller';
  readonly home = podsHome;
  /** A receiver that hangs must not delay the others. */
  readonly concurrency = 16;
  #context!: ControllerContext;
  #receivers: View<AlertReceiver> | undefined;
  #poster: Promise<AlertPoster> | undefined;
  #leave = () => {};

  constructor(
    private readonly kinds: KindCatalog,
    private readonly deps: AlertDependencies,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#leave = this.kinds.onChange((type) => void (type === ALERT_RECEIVER_TYPE && context.enqueue(OPEN)));
    if (this.kinds.byType(ALERT_RECEIVER_TYPE)) context.enqueue(OPEN);
  }

  stop(): void {
    this.#leave();
  }

  async reconcile(key: string, client: ResourceClient): Promise<Outcome> {
    if (key === OPEN) return this.#open();
    const receiver = this.#receivers?.get(key);
    if (!receiver || receiver.metadata.deletionTimestamp) {
      (await this.#poster)?.forget(key);
      return done;
    }
    const deps = { ...this.deps, kinds: this.kinds, clock: this.#context.clock };
    this.#poster ??= import('./alert-poster.js').then(({ createAlertPoster }) => createAlertPoster(deps));
    const status = await (await this.#poster).post(receiver);
    const { uid, resourceVersion } = receiver.metadata;
    if (!deepEqual(status, receiver.status))
      await client.replace(
        ALERT_RECEIVER_TYPE,
        { ...receiver, status },
        { target: 'status', preconditions: { uid, resourceVersion } },
      );
    return again(PERIOD_MS);
  }

  /** A type is served shortly after it is defined. Until then this fails and is retried. */
  async #open(): Promise<Outcome> {
    const view = this.kinds.byType(ALERT_RECEIVER_TYPE) && (await this.#context.views.of(receiversView));
    if (view === this.#receivers) return done;
    this.#receivers = view;
    if (!view) return done;
    this.#context.watchChanges(view, ({ key, before, after }) =>
      before && after && deepEqual(before.spec, after.spec) ? [] : [key],
    );
    for (const [key] of view.all()) this.#context.enqueue(key);
    return done;
  }
}
