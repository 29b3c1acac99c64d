/** Tracks whether the agent must work without its control plane. */
import type { Bus } from '../../bus/bus.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';

/** How long a starting agent waits for its registration before it relies on what it has saved. */
const STARTUP_MS = 2_000;

export class Connectivity {
  #state: 'starting' | 'online' | 'offline';
  #timer: Timer | undefined;
  #decided: PromiseWithResolvers<void> | undefined;
  readonly #listeners: ((isOffline: boolean) => void)[] = [];

  /** Without `hasSavedState`, there is nothing to wait for. */
  constructor(
    private readonly deps: { readonly bus: Pick<Bus, 'isConnected'>; readonly clock: Clock },
    hasSavedState: boolean,
  ) {
    this.#state = hasSavedState ? 'starting' : 'offline';
  }

  /** The agent is not registered, and is past its startup. */
  get isOffline(): boolean {
    return this.#state === 'offline';
  }

  /** A request cannot succeed at the moment. */
  get isDisconnected(): boolean {
    return this.isOffline && !this.deps.bus.isConnected();
  }

  /** Call just before the first attempt to register. */
  start(): void {
    if (this.#state === 'starting') this.#timer = this.deps.clock.after(STARTUP_MS, () => this.set('offline'));
  }

  /** Like `start`, for an agent that was killed. It stays online unless its registration takes as long. */
  expectRegistration(): void {
    this.#timer?.cancel();
    this.#timer = this.deps.clock.after(STARTUP_MS, () => this.set('offline'));
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Idempotent. */
  set(state: 'online' | 'offline'): void {
    this.#timer?.cancel();
    if (state === this.#state) return;
    this.#state = state;
    this.#decided?.resolve();
    for (const listener of this.#listeners) listener(this.isOffline);
  }

  onChange(listener: (isOffline: boolean) => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves once the agent has registered or has given up waiting for that. */
  async waitForStartup(): Promise<void> {
    if (this.#state === 'starting') await (this.#decided ??= Promise.withResolvers()).promise;
  }
}
