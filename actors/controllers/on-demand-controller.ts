/** Stands in for a controller whose code is loaded, and whose views are opened, only once it has something to do. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { objectsView } from './object-view.js';

export type Reconciler = Pick<Controller, 'reconcile'>;

interface OnDemandOptions extends Pick<Controller, 'name' | 'home' | 'concurrency'> {
  /** The controller is loaded when the first object of one of these types exists. */
  readonly types: readonly string[];
  /** Loads and starts the controller. Called again after a failure. */
  load(context: ControllerContext): Promise<Reconciler>;
}

export class OnDemandController implements Controller {
  readonly name: string;
  readonly home: string | undefined;
  readonly concurrency: number;
  #context!: ControllerContext;
  #loading: Promise<Reconciler> | undefined;
  #isStopped = false;

  constructor(private readonly options: OnDemandOptions) {
    ({ name: this.name, home: this.home, concurrency: this.concurrency } = options);
  }

  async start(context: ControllerContext): Promise<void> {
    // A watch that begins after the controller has stopped would never be cancelled.
    this.#context = {
      ...context,
      watch: (view, keys) => void (this.#isStopped || context.watch(view, keys)),
      watchChanges: (view, keys) => void (this.#isStopped || context.watchChanges(view, keys)),
    };
    for (const view of await Promise.all(this.options.types.map((type) => context.views.of(objectsView(type)))))
      context.watch(view, (_, key) => (this.#loading ? [] : [key]));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (this.#loading) return (await this.#loading).reconcile(key, client);
    this.#loading = this.options.load(this.#context);
    await this.#loading.catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return done; // Its watches have enqueued its own keys.
  }

  stop(): void {
    this.#isStopped = true;
  }
}
