/**
 * Who has which address and port of a node. Addresses of the cluster are given out once, but those from outside are what Services say, and several may say the same: then the
 * same one has it on every node, and the next one takes over when it goes.
 */
import type { Protocol } from '../../schemas/messages/service-feeds.js';
import { type Front, frontKinds } from './fronts.js';

export interface Claim {
  /** Its key. */
  readonly service: string;
  readonly front: Front;
}

/** One address and port: who had it, and who has it now. */
export interface ClaimChange {
  readonly before?: Front | undefined;
  readonly after?: Front | undefined;
}

export const frontName = ({ address, protocol, port }: { address: string; protocol: Protocol; port: number }): string =>
  `${address} ${protocol} ${port}`;

export class FrontClaims {
  readonly #frontsOf = new Map<string, readonly Front[]>();
  /** Front → who has it. */
  readonly #owners = new Map<string, Claim>();
  /** Front → all who want it, the one that has it first; only where there are several. */
  readonly #contested = new Map<string, readonly Claim[]>();
  readonly #before = new Map<string, Front | undefined>();

  /** What a Service wants now; nothing where it is gone. */
  put(service: string, fronts: readonly Front[]): void {
    const names = new Set([...(this.#frontsOf.get(service) ?? []), ...fronts].map(frontName));
    // An address may be both the load balancer's, with ranges that may ask, and an external one, without: the first counts.
    const wanted = new Map(fronts.toReversed().map((front) => [frontName(front), front]));
    for (const name of names) this.#claim(name, service, wanted.get(name));
    if (fronts.length > 0) this.#frontsOf.set(service, fronts);
    else this.#frontsOf.delete(service);
  }

  #claim(name: string, service: string, front: Front | undefined): void {
    const claims = this.#claimsOf(name);
    if (!this.#before.has(name)) this.#before.set(name, claims[0]?.front);
    const others = claims.filter((claim) => claim.service !== service);
    const next = (front ? [...others, { service, front }] : others).sort(byRight);
    if (next[0]) this.#owners.set(name, next[0]);
    else this.#owners.delete(name);
    if (next.length > 1) this.#contested.set(name, next);
    else this.#contested.delete(name);
  }

  #claimsOf(name: string): readonly Claim[] {
    const owner = this.#owners.get(name);
    return this.#contested.get(name) ?? (owner ? [owner] : []);
  }

  /** Since the last call. */
  changes(): readonly ClaimChange[] {
    const changes = [...this.#before].map(([name, before]) => ({ before, after: this.#owners.get(name)?.front }));
    this.#before.clear();
    return changes;
  }

  /** Those that are served. */
  all(): IterableIterator<Claim> {
    return this.#owners.values();
  }

  /** Every Service that wants this address and port. */
  claimsTo(at: Parameters<typeof frontName>[0]): readonly Claim[] {
    return this.#claimsOf(frontName(at));
  }
}

const rankOf = ({ front }: Claim): number => frontKinds.indexOf(front.kind);

const byRight = (a: Claim, b: Claim): number => rankOf(a) - rankOf(b) || (a.service < b.service ? -1 : 1);
