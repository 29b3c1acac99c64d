/**
 * Lets one command at a time change a stack, with a Lease. A waiting command measures the Lease's age with its own
 * clock, so the clocks of different machines need not agree.
 */
import { hasCode, ignoring, type ServerError } from '../../client/server-error.js';
import { Pending, waitFor } from '../../client/wait-for.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { formatMicroTime } from '../../schemas/meta/time.js';
import { lockName } from '../../schemas/stacks/lock-name.js';
import { StackApi } from './stack-api.js';
import type { Reporter } from './stack-error.js';

interface Timer {
  cancel(): void;
}

export interface LockOptions {
  /** Unique, and shown to those who wait. */
  readonly holder: string;
  readonly timeoutMs: number;
  readonly clock: { now(): number; monotonic(): number; after(ms: number, work: () => void): Timer };
  readonly reporter: Reporter;
}

const LEASE_MS = 15_000;
/** The rest of the Lease is for writes that are on their way. */
const VALID_MS = 8_000;
const RENEW_MS = 3_000;
const POLL_MS = 250;

export class StackLock {
  readonly #api: StackApi;
  #lease: KubeObject | undefined;
  #validUntilMs = 0;
  #renewal: Promise<void> | undefined;
  #timer: Timer | undefined;
  #isReleased = false;

  /** Once the lock is lost or released, `api` sends no more writes. */
  constructor(
    api: StackApi,
    private readonly stack: string,
    private readonly options: LockOptions,
  ) {
    // Renewals must not queue behind the writes that wait for them.
    this.#api = new StackApi(api.client, api.namespace);
    api.beforeWrite = () => this.#confirm();
  }

  /**
   * Waits for other commands. Returns false if the namespace does not exist or is being deleted. Throws one line if the
   * user may not take the Lease. Idempotent.
   */
  async acquire(): Promise<boolean> {
    try {
      if (!this.#lease) await this.#take();
      return true;
    } catch (error) {
      if (!hasCode(error, 403, 404)) throw error;
      if (error.status.code === 404 || error.message.includes('being terminated')) return false;
      throw this.#explainRefusal(error);
    }
  }

  /** Never rejects, because a Lease that remains only delays the next command. */
  async release(): Promise<void> {
    this.#isReleased = true;
    this.#timer?.cancel();
    await this.#renewal?.catch(() => undefined);
    if (!this.#lease) return;
    const { name, uid, resourceVersion } = this.#lease.metadata;
    const call = { body: { preconditions: { uid, resourceVersion } }, retry: 'never', silenceMs: RENEW_MS } as const;
    await this.#api.client.json('DELETE', this.#api.pathOf('Lease', name), call).catch(() => undefined);
  }

  #explainRefusal({ status, message }: ServerError): Error {
    const needs = `get, create, update and delete leases.coordination.k8s.io in namespace ${this.#api.namespace}`;
    return new Error(
      `cannot lock stack ${this.stack}: ${status.message ?? message}. You must be able to ${needs}, as with the role edit`,
    );
  }

  async #take(): Promise<void> {
    const { clock, holder, reporter, timeoutMs } = this.options;
    const timeoutMessage = (other: string): string =>
      `${other} is still changing stack ${this.stack}: try again when it has ended`;
    let seen: { readonly version: string; readonly atMs: number } | undefined;
    await waitFor({ deadlineMs: timeoutMs, intervalMs: POLL_MS, clock, timeoutMessage }, async () => {
      const askedMs = clock.monotonic();
      const lease = await this.#api.find('Lease', lockName(this.stack));
      // During an outage, the holder cannot renew either, and repeats its writes afterwards.
      if (seen && clock.monotonic() - askedMs > RENEW_MS) seen = { ...seen, atMs: clock.monotonic() };
      const other: string | undefined = lease?.['spec']?.holderIdentity;
      if (lease && lease.metadata.resourceVersion !== seen?.version) {
        if (!seen) reporter.progress(`waiting for ${other}, which is changing stack ${this.stack}`);
        seen = { version: lease.metadata.resourceVersion, atMs: clock.monotonic() };
      }
      const isFree = !lease || other === holder || clock.monotonic() >= seen!.atMs + LEASE_MS;
      if (isFree && (await this.#write(lease))) return this.#keep();
      return new Pending(other ?? 'another command');
    });
  }

  /** Returns false if the Lease is not `before` anymore. */
  async #write(before: KubeObject | undefined): Promise<boolean> {
    const { clock, holder } = this.options;
    const startMs = clock.monotonic();
    const metadata = before?.metadata ?? { name: lockName(this.stack) };
    const spec = {
      holderIdentity: holder,
      leaseDurationSeconds: LEASE_MS / 1_000,
      renewTime: formatMicroTime(clock.now()),
    };
    const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec };
    const written = await this.#api
      .request<KubeObject>(before ? 'PUT' : 'POST', this.#api.pathOf('Lease', before?.metadata.name), { body })
      .catch(before ? ignoring(404, 409) : ignoring(409));
    if (written) [this.#lease, this.#validUntilMs] = [written, startMs + VALID_MS];
    return written !== undefined;
  }

  /** A failed renewal is repeated before the next write, which then reports it. */
  #keep(): void {
    const next = () => this.#keep();
    if (!this.#isReleased) this.#timer = this.options.clock.after(RENEW_MS, () => void this.#renew().then(next, next));
  }

  #renew(): Promise<void> {
    const renew = async () => {
      // A conflict may come from an earlier renewal whose response was lost.
      for (let lease = this.#lease; lease?.['spec']?.holderIdentity === this.options.holder;) {
        if (await this.#write(lease)) return;
        lease = await this.#api.find('Lease', lockName(this.stack));
      }
      this.#validUntilMs = 0;
      throw new Error(
        `another command has taken over stack ${this.stack}, so this one stopped: check the stack, then repeat it`,
      );
    };
    return (this.#renewal ??= renew().finally(() => (this.#renewal = undefined)));
  }

  async #confirm(): Promise<void> {
    if (this.#isReleased) throw new Error('the command was interrupted');
    if (this.#lease && this.options.clock.monotonic() >= this.#validUntilMs) await this.#renew();
  }
}
