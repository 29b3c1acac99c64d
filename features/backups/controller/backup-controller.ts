/** Runs backups, restores and moves. Nothing else is loaded until their types are installed. */
import type { Bus } from '../../../bus/bus.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { Random } from '../../../runtime/process/random.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { backupDefinitions } from '../../../schemas/backups/backup-definitions.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';

export interface BackupDependencies {
  readonly bus: Bus;
  readonly kinds: KindCatalog;
  readonly random: Random;
}

const OPEN = '*';
const TYPES = backupDefinitions.map(({ metadata }) => metadata.name);

export class BackupController implements Controller {
  readonly name = 'backup-controller';
  readonly home = podsHome;
  /** Far more than the runs and transfers that may be under way, so that schedules and cancellations never wait. */
  readonly concurrency = 1_000;
  #stopping = new AbortController();
  #context!: ControllerContext;
  #reconcile: Controller['reconcile'] | undefined;
  #leave = () => {};

  constructor(private readonly deps: BackupDependencies) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#leave = this.deps.kinds.onChange((type) => void (TYPES.includes(type) && context.enqueue(OPEN)));
    if (this.#isInstalled) context.enqueue(OPEN);
  }

  stop(): void {
    this.#leave();
    this.#stopping.abort();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key !== OPEN) return this.#reconcile?.(key, client) ?? done;
    // The views of a type that was deleted and installed again are new ones.
    this.#stopping.abort();
    this.#reconcile = undefined;
    const { signal } = (this.#stopping = new AbortController());
    if (!this.#isInstalled) return done;
    const { openBackups, watchBackups } = await import('./watch-backups.js');
    this.#reconcile = watchBackups(await openBackups(this.deps, this.#context, signal), this.#context);
    return done;
  }

  get #isInstalled(): boolean {
    return TYPES.every((type) => this.deps.kinds.byType(type));
  }
}
