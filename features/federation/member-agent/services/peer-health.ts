/** Probes the gateways of the members that export to this one. It needs no hub. */
import { type Clock, sleep } from '../../../../runtime/process/clock.js';
import type { MemberGateway } from '../../../../schemas/multicluster/multicluster-service.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { ObjectKey } from '../../../../schemas/meta/object.js';
import { messageOf } from '../work-status.js';

const INTERVAL_MS = 2_000;
/** After a first failure, and while a new peer may not know this member's key yet. */
const RETRY_MS = 250;
const QUICK_RETRIES = 8;
const FAILURES_MIN = 2;

/** `ready` has the peer's Services that have a ready endpoint. */
export type Health =
  { readonly ready: ReadonlySet<ObjectKey> } | { readonly ready?: undefined; readonly error: string };

interface Probed {
  readonly gateway: MemberGateway;
  readonly stopping: AbortController;
}

export interface PeerHealthDependencies {
  readonly clock: Clock;
  readonly probe: (gateway: MemberGateway) => Promise<readonly ObjectKey[]>;
  readonly onChange: (peer: string) => void;
}

export class PeerHealth {
  readonly #probed = new Map<string, Probed>();
  readonly #health = new Map<string, Health>();

  constructor(private readonly deps: PeerHealthDependencies) {}

  /** Undefined until there is a first result. */
  of(peer: string): Health | undefined {
    return this.#health.get(peer);
  }

  /** Stops probing if there is no gateway. Idempotent. */
  follow(peer: string, gateway: MemberGateway | undefined): void {
    if (deepEqual(gateway, this.#probed.get(peer)?.gateway)) return;
    this.#probed.get(peer)?.stopping.abort();
    this.#probed.delete(peer);
    if (!gateway) return void this.#health.delete(peer);
    const probed = { gateway, stopping: new AbortController() };
    this.#probed.set(peer, probed);
    this.#run(peer, probed).catch(() => {}); // It ends only when it is stopped.
  }

  stop(): void {
    for (const peer of this.#probed.keys()) this.follow(peer, undefined);
  }

  async #run(peer: string, { gateway, stopping: { signal } }: Probed): Promise<void> {
    const { clock, probe, onChange } = this.deps;
    for (
      let failures = 0;
      ;
      await sleep(clock, failures > 0 && failures < QUICK_RETRIES ? RETRY_MS : INTERVAL_MS, signal)
    ) {
      const health: Health = await probe(gateway).then(
        (keys) => ({ ready: new Set(keys) }),
        (error: unknown) => ({ error: messageOf(error) }),
      );
      signal.throwIfAborted();
      failures = health.ready ? 0 : failures + 1;
      const before = this.#health.get(peer);
      // The first error is kept, because a varying message would cost a write for each probe.
      const isSame = health.ready
        ? before?.ready?.size === health.ready.size && [...health.ready].every((key) => before.ready?.has(key))
        : failures < FAILURES_MIN || (before !== undefined && !before.ready && failures !== QUICK_RETRIES);
      if (isSame) continue;
      this.#health.set(peer, health);
      onChange(peer);
    }
  }
}
