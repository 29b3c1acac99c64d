/**
 * Persists the desired pods at most a few times per second. Whatever a crash loses is sent again at the next
 * registration.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { AgentState } from './agent-state.js';
import type { DesiredState } from './desired-state.js';

const SAVE_DELAY_MS = 200;
/** The delay for statuses, which change often and matter only after a restart. */
const STATUS_SAVE_DELAY_MS = 5_000;
/** After a failure, as on a full disk. Otherwise a reboot without the control plane would start outdated pods. */
const RETRY_MS = 10_000;

export interface StateSaverDependencies {
  readonly nodeName: string;
  readonly dataStore: Pick<AgentState, 'save'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class StateSaver {
  #timer: Timer | undefined;
  #dueMs = 0;
  #mayRetry = true;
  #isFailing = false;
  #saving: Promise<void> = Promise.resolve();

  constructor(
    private readonly deps: StateSaverDependencies,
    private readonly desired: DesiredState,
  ) {}

  scheduleSave(): void {
    this.#saveWithin(SAVE_DELAY_MS);
  }

  saveLater(): void {
    this.#saveWithin(STATUS_SAVE_DELAY_MS);
  }

  /** Resolves once everything received so far is saved. A failure is logged and does not block the caller. */
  flush(): Promise<void> {
    if (this.#timer) this.#save();
    return this.#saving;
  }

  /** A killed agent's writes fail for good. */
  stopRetrying(): void {
    this.#mayRetry = false;
  }

  /** Saves one last time. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    await this.deps.dataStore.save(this.desired.snapshot()).catch(() => undefined);
  }

  #saveWithin(delayMs: number): void {
    const { clock } = this.deps;
    const dueMs = clock.monotonic() + delayMs;
    if (this.#timer && this.#dueMs <= dueMs) return;
    this.#timer?.cancel();
    this.#dueMs = dueMs;
    this.#timer = clock.after(delayMs, () => this.#save());
  }

  #save(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#saving = this.deps.dataStore.save(this.desired.snapshot()).then(
      () => void (this.#isFailing = false),
      (error: Error) => this.#retryAfter(error),
    );
  }

  #retryAfter({ message }: Error): void {
    const { logger, nodeName } = this.deps;
    if (!this.#isFailing) logger.warn({ node: nodeName, error: message }, 'failed to save the desired pods to disk');
    this.#isFailing = true;
    if (this.#mayRetry) this.#saveWithin(RETRY_MS);
  }
}
