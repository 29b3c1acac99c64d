/**
 * Caches the service account tokens of pod volumes. A token is renewed after 80% of its lifetime or one day, whichever
 * comes first.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { VolumeSources } from './pod-volumes.js';

const RENEW_SHARE = 0.8;
const RENEW_AFTER_MAX_MS = 24 * 3600 * 1000;
const TOKENS_MAX = 4_096;

interface Token {
  readonly text: string;
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
  readonly renewAtMs: number;
}

export class TokenCache {
  private readonly tokens = new Map<string, Token>();

  constructor(private readonly clock: Clock) {}

  /** `key` must start with the pod's UID. If renewal fails, the cached token is used until it expires. */
  async token(key: string, audience: string, expirationSeconds: number, sources: VolumeSources): Promise<string> {
    const known = this.tokens.get(key);
    const now = this.clock.now();
    // If the clock was set back, the cached token is not valid yet.
    if (known && now >= known.issuedAtMs && now < known.renewAtMs) return known.text;
    try {
      const { token, expiresAtMs } = await sources.token(audience, expirationSeconds);
      const renewAtMs = now + Math.min(RENEW_AFTER_MAX_MS, (expiresAtMs - now) * RENEW_SHARE);
      if (this.tokens.size >= TOKENS_MAX) this.tokens.clear();
      this.tokens.set(key, { text: token, issuedAtMs: now, expiresAtMs, renewAtMs });
      return token;
    } catch (error) {
      if (known && now < known.expiresAtMs) return known.text;
      throw error;
    }
  }

  forget(podUid: string): void {
    for (const key of this.tokens.keys()) if (key.startsWith(`${podUid}/`)) this.tokens.delete(key);
  }
}
