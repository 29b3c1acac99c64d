/**
 * Elects one leader among an extension's processes with a Lease, as client-go does. A candidate measures the Lease's
 * age with its own clock, so the clocks of different machines need not agree.
 */
import { setMaxListeners } from 'node:events';
import { sleep, type Timer } from '../../runtime/process/clock.js';
import { type KubeObject, keyOf } from '../../schemas/meta/object.js';
import { formatMicroTime } from '../../schemas/meta/time.js';
import { EXTENSION_NAMESPACE, Lease } from '../manifests/names.js';
import { hasCode, ObjectApi } from './object-api.js';
import type { ExtensionPorts } from './ports.js';
import { withDeadline } from './with-deadline.js';

const LEASE_SECONDS = 15;
/** A leader stops this long after its last renewal. The rest of the Lease is for writes that are on their way. */
const VALID_MS = 10_000;
const RENEW_MS = 3_000;
/** Leaves time for a second attempt within the term, if the first went into a dead connection. */
const FIRST_ATTEMPT_MS = 4_000;
const RETRY_MS = 2_000;
/** These two fit in the pod's grace period of 10 s. */
const DRAIN_MS = 5_000;
const RELEASE_MS = 3_000;

export interface Term {
  /** Aborts when this process is no longer the leader. */
  readonly signal: AbortSignal;
  /** Throws unless this process is the leader. After a pause, it does so before any timer has fired. */
  readonly confirm: () => void;
}

/** What a leader does during one term. */
export interface Leader {
  /** Starts no more work, and resolves when the current work has finished. */
  drain(): Promise<void>;
}

export class LeaderElection {
  /** Whether the Lease could be read, which shows that the API and the credentials work. */
  hasConnected = false;
  readonly #stopping = new AbortController();
  #term: AbortController | undefined;
  #leader: Leader | undefined;
  /** The Lease as the last renewal left it, which saves the next one a read. */
  #renewed: KubeObject | undefined;
  #expiry: Timer | undefined;
  #validUntilMs = 0;
  #observed: { readonly version: string; readonly holder: string; readonly atMs: number } | undefined;

  constructor(
    private readonly name: string,
    private readonly ports: ExtensionPorts,
    private readonly lead: (term: Term) => Leader,
  ) {
    this.#campaign().catch(() => {}); // It rejects only when it is stopped.
  }

  /** Lets the current work finish, and then releases the Lease, so that a successor need not wait for it to expire. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the extension is stopping'));
    const drain = async () => this.#leader?.drain();
    const isDrained = await withDeadline(this.ports.clock, { ms: DRAIN_MS, what: 'draining' }, drain).then(
      () => true,
      () => false,
    );
    this.#endTerm();
    if (!isDrained) return; // Requests may still be on their way.
    await withDeadline(this.ports.clock, { ms: RELEASE_MS, what: 'releasing the Lease' }, async (signal) => {
      const api = this.#api(signal);
      const lease = await api.get(Lease, keyOf(EXTENSION_NAMESPACE, this.name));
      if (lease?.['spec']?.holderIdentity !== this.ports.identity) return;
      await api.replace(Lease, { ...lease, spec: { ...lease['spec'], holderIdentity: '' } } as KubeObject);
    }).catch(() => {});
  }

  async #campaign(): Promise<void> {
    const { clock, logger } = this.ports;
    const parent = this.#stopping.signal;
    for (;;) {
      const startMs = clock.monotonic();
      const isRenewal = this.#renewed !== undefined;
      let waitMs = isRenewal ? 0 : RETRY_MS;
      try {
        const deadline = { ms: isRenewal ? FIRST_ATTEMPT_MS : VALID_MS, what: 'the request', parent };
        const isHeld = await withDeadline(clock, deadline, (signal) => this.#acquire(this.#api(signal)));
        parent.throwIfAborted();
        if (isHeld) this.#extendTerm(startMs + VALID_MS);
        else this.#endTerm();
        if (isHeld) waitMs = RENEW_MS;
      } catch (error) {
        parent.throwIfAborted();
        if (!hasCode(error, 409))
          logger.warn({ cause: (error as Error).message }, 'failed to update the Lease; retrying');
      }
      await sleep(clock, startMs + waitMs - clock.monotonic(), parent);
    }
  }

  #api(signal: AbortSignal): ObjectApi {
    return new ObjectApi(
      { json: (method, path, call) => this.ports.api.json(method, path, { ...call, signal }) },
      this.name,
    );
  }

  async #acquire(api: ObjectApi): Promise<boolean> {
    const { clock, identity } = this.ports;
    const renewed = this.#renewed;
    this.#renewed = undefined;
    // RBAC can restrict a create to one name only if it is an apply.
    const lease =
      renewed ??
      (await api.get(Lease, keyOf(EXTENSION_NAMESPACE, this.name))) ??
      (await api.apply(Lease, Lease.of(this.name, { metadata: { namespace: EXTENSION_NAMESPACE } })));
    this.hasConnected = true;
    const { holderIdentity: holder = '', acquireTime, leaseTransitions = 0 } = lease['spec'] ?? {};
    if (this.#isHeldByOther(holder, lease.metadata.resourceVersion)) return false;
    const now = formatMicroTime(clock.now());
    const since =
      holder === identity
        ? { acquireTime, leaseTransitions }
        : { acquireTime: now, leaseTransitions: leaseTransitions + 1 };
    const spec = { holderIdentity: identity, leaseDurationSeconds: LEASE_SECONDS, renewTime: now, ...since };
    this.#renewed = await api.replace(Lease, { ...lease, spec } as KubeObject);
    return true;
  }

  #isHeldByOther(holder: string, version: string): boolean {
    const { clock, identity, logger } = this.ports;
    if (holder === '' || holder === identity) return false;
    if (this.#observed?.holder !== holder) logger.info({ holder }, 'another process is the leader; waiting');
    if (this.#observed?.version !== version) this.#observed = { version, holder, atMs: clock.monotonic() };
    return clock.monotonic() < this.#observed.atMs + LEASE_SECONDS * 1_000;
  }

  #extendTerm(untilMs: number): void {
    const { clock, logger } = this.ports;
    this.#validUntilMs = untilMs;
    this.#expiry?.cancel();
    this.#expiry = clock.after(untilMs - clock.monotonic(), () => this.#endTerm());
    if (this.#term) return;
    const { signal } = (this.#term = new AbortController());
    setMaxListeners(0, signal);
    logger.info({}, 'became the leader');
    const confirm = () => {
      if (clock.monotonic() >= this.#validUntilMs) this.#endTerm();
      signal.throwIfAborted();
    };
    this.#leader = this.lead({ signal, confirm });
  }

  #endTerm(): void {
    if (this.#term && !this.#stopping.signal.aborted) this.ports.logger.warn({}, 'lost the leadership; waiting');
    this.#expiry?.cancel();
    this.#term?.abort(new Error('this process is no longer the leader'));
    this.#term = this.#leader = undefined;
  }
}
