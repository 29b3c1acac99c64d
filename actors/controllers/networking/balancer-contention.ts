/**
 * Detects that another controller keeps overwriting the addresses that the built-in load balancer assigns, as MetalLB
 * does with every address outside its pools. The built-in one then yields, so that the two do not write in turns.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';

/** A single overwrite may be a person who wants a new address. */
const OVERWRITES_MAX = 2;
/** The other controller may be uninstalled, so the Service is tried again after this time. */
const YIELD_MS = 3_600_000;

export const YIELD_REASON = 'LoadBalancerYielded';
export const YIELD_MESSAGE =
  'Another controller keeps overwriting status.loadBalancer, so the built-in load balancer leaves this Service alone for an hour. Set spec.loadBalancerClass, or start Troupe with --load-balancer off';

interface History {
  readonly uid: string;
  /** What the status held after our last write. Undefined once an overwrite of it has been counted. */
  assigned: readonly string[] | undefined;
  overwrites: number;
  lastOverwriteMs: number;
}

type ServiceId = { readonly key: ObjectKey; readonly uid: string };

export class BalancerContention {
  readonly #histories = new Map<ObjectKey, History>();

  constructor(private readonly clock: Clock) {}

  /** Compares the status with our last write. Returns for how many more milliseconds to yield, or 0. */
  observe({ key, uid }: ServiceId, addresses: readonly string[]): number {
    const history = this.#histories.get(key);
    if (history?.uid !== uid) return 0;
    const now = this.clock.monotonic();
    if (history.assigned && !deepEqual(history.assigned, addresses)) {
      history.overwrites = now - history.lastOverwriteMs < YIELD_MS ? history.overwrites + 1 : 1;
      history.lastOverwriteMs = now;
      history.assigned = undefined;
    }
    return history.overwrites < OVERWRITES_MAX ? 0 : Math.max(0, history.lastOverwriteMs + YIELD_MS - now);
  }

  /** Runs a status write that resolves with whether it was made, and records its addresses if so. */
  async assign({ key, uid }: ServiceId, addresses: readonly string[], write: () => Promise<boolean>): Promise<void> {
    const known = this.#histories.get(key);
    const history = known?.uid === uid ? known : { uid, assigned: undefined, overwrites: 0, lastOverwriteMs: 0 };
    this.#histories.set(key, history);
    // A write whose outcome is unknown must not count as an overwrite by another controller.
    history.assigned = undefined;
    if (await write()) history.assigned = addresses;
  }

  /** For a Service that was deleted, has another type, or is served by another load balancer. */
  forget(key: ObjectKey): void {
    this.#histories.delete(key);
  }
}
