/** Authenticates bootstrap tokens as members of `system:bootstrappers`, as long as the token's Secret exists. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { Clock } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { bootstrapTokenOf, splitBootstrapToken } from '../../schemas/kinds/access/bootstrap-token.js';
import type { TokenVerifier } from './authenticator.js';
import { authenticated, type User } from './user.js';

/** Digests have a fixed length, so the time that a comparison takes reveals nothing. */
const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

export class BootstrapTokens implements TokenVerifier {
  constructor(
    private readonly caches: Pick<ResourceCaches, 'of'>,
    private readonly clock: Pick<Clock, 'now'>,
    /** Verifies all other tokens. */
    private readonly others?: TokenVerifier,
  ) {}

  async verify(token: string): Promise<User | undefined> {
    return (await this.#bearerOf(token)) ?? this.others?.verify(token);
  }

  async #bearerOf(token: string): Promise<User | undefined> {
    const shown = splitBootstrapToken(token);
    if (!shown) return undefined;
    const entry = (await this.caches.of('secrets')).get(shown.key);
    const stored = entry && bootstrapTokenOf(entry.key, entry.object);
    if (!stored?.groups || !stored.authenticates || stored.expiresAtMs <= this.clock.now()) return undefined;
    if (!timingSafeEqual(digest(stored.secret), digest(shown.secret))) return undefined;
    return authenticated({ name: `system:bootstrap:${stored.id}`, groups: stored.groups });
  }
}
