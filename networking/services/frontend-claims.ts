/**
 * Decides which Service owns each address and port on a node. Cluster IPs and node ports are unique, but several
 * Services can specify the same external address. The same one then wins on every node, and the next takes over when it
 * is removed.
 */
import type { Protocol } from '../../schemas/messages/service-feeds.js';
import { type Frontend, frontendKinds } from './frontends.js';

export interface Claim {
  /** The Service's key. */
  readonly service: string;
  readonly front: Frontend;
}

/** The previous and the current frontend at one address and port. */
export interface ClaimChange {
  readonly before?: Frontend | undefined;
  readonly after?: Frontend | undefined;
}

export const frontendName = ({
  address,
  protocol,
  port,
}: {
  address: string;
  protocol: Protocol;
  port: number;
}): string => `${address} ${protocol} ${port}`;

export class FrontendClaims {
  readonly #frontendsByService = new Map<string, readonly Frontend[]>();
  /** The winning claim for each frontend. */
  readonly #owners = new Map<string, Claim>();
  /** All claims for each contested frontend, the winner first. */
  readonly #contested = new Map<string, readonly Claim[]>();
  readonly #before = new Map<string, Frontend | undefined>();

  /** Replaces a Service's claims. Pass an empty list for a deleted Service. */
  put(service: string, frontends: readonly Frontend[]): void {
    const names = new Set([...(this.#frontendsByService.get(service) ?? []), ...frontends].map(frontendName));
    // An address may be both a load balancer IP, with source ranges, and an external IP, without. The first one wins.
    const wanted = new Map(frontends.toReversed().map((frontend) => [frontendName(frontend), frontend]));
    for (const name of names) this.#claim(name, service, wanted.get(name));
    if (frontends.length > 0) this.#frontendsByService.set(service, frontends);
    else this.#frontendsByService.delete(service);
  }

  #claim(name: string, service: string, front: Frontend | undefined): void {
    const claims = this.#claimsOf(name);
    if (!this.#before.has(name)) this.#before.set(name, claims[0]?.front);
    const others = claims.filter((claim) => claim.service !== service);
    const next = (front ? [...others, { service, front }] : others).sort(byPrecedence);
    if (next[0]) this.#owners.set(name, next[0]);
    else this.#owners.delete(name);
    if (next.length > 1) this.#contested.set(name, next);
    else this.#contested.delete(name);
  }

  #claimsOf(name: string): readonly Claim[] {
    const owner = this.#owners.get(name);
    return this.#contested.get(name) ?? (owner ? [owner] : []);
  }

  /** Returns the changes since the last call. */
  changes(): readonly ClaimChange[] {
    const changes = [...this.#before].map(([name, before]) => ({ before, after: this.#owners.get(name)?.front }));
    this.#before.clear();
    return changes;
  }

  /** Returns the winning claims. */
  all(): IterableIterator<Claim> {
    return this.#owners.values();
  }

  /** Returns all claims for this address and port. */
  claimsTo(at: Parameters<typeof frontendName>[0]): readonly Claim[] {
    return this.#claimsOf(frontendName(at));
  }
}

const rankOf = ({ front }: Claim): number => frontendKinds.indexOf(front.kind);

const byPrecedence = (a: Claim, b: Claim): number => rankOf(a) - rankOf(b) || (a.service < b.service ? -1 : 1);
