/** Authenticates JWTs from external (OpenID Connect) issuers, as configured by an AuthenticationConfiguration. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { RateLimitedWarnings } from '../../../runtime/process/rate-limited-warnings.js';
import type { TokenIssuerRules } from '../../../schemas/access/token-issuer.js';
import type { TokenVerifier } from '../authenticator.js';
import type { User } from '../user.js';
import { userFromClaims } from './user-from-claims.js';
import { type GetJson, IssuerKeys } from './issuer-keys.js';
import { LEEWAY_SECONDS, type WebToken, parseWebToken } from './web-token.js';

export interface JwtAuthenticatorDependencies {
  readonly get: GetJson;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long a verified token is cached, as in Kubernetes. */
const CACHE_TTL_MS = 10_000;
const CACHED_MAX = 4_096;

interface Issuer {
  readonly rules: TokenIssuerRules;
  readonly keys: IssuerKeys;
}

export class JwtAuthenticator implements TokenVerifier {
  readonly #issuers: ReadonlyMap<unknown, Issuer>;
  readonly #known = new Map<string, { readonly user: User; readonly untilMs: number }>();
  readonly #warnings: RateLimitedWarnings;

  constructor(
    issuers: readonly TokenIssuerRules[],
    private readonly deps: JwtAuthenticatorDependencies,
  ) {
    const { get, clock, logger } = deps;
    this.#warnings = new RateLimitedWarnings(clock, logger);
    this.#issuers = new Map(issuers.map((rules) => [rules.url, { rules, keys: new IssuerKeys(rules, get, clock) }]));
  }

  /** Rejects if the signing keys of any issuer cannot be fetched. */
  async areReachable(): Promise<void> {
    await Promise.all(Array.from(this.#issuers.values(), ({ keys }) => keys.refresh()));
  }

  async verify(token: string): Promise<User | undefined> {
    const now = this.deps.clock.now();
    const known = this.#known.get(token);
    if (known && now < known.untilMs) return known.user;
    const parsed = parseWebToken(token);
    const issuer = parsed && this.#issuers.get(parsed.claims['iss']);
    if (!issuer) return undefined;
    try {
      if (!(await issuer.keys.verify(parsed))) return undefined;
      const user = userOf(issuer.rules, parsed, now / 1000);
      if (this.#known.size >= CACHED_MAX) this.#known.clear();
      const endMs = Number(parsed.claims['exp']) * 1000;
      this.#known.set(token, { user, untilMs: Math.min(now + CACHE_TTL_MS, endMs) });
      return user;
    } catch (error) {
      this.#warnings.warn({ issuer: issuer.rules.url, error: (error as Error).message }, 'rejected a token');
      return undefined;
    }
  }
}

function userOf(rules: TokenIssuerRules, { claims }: WebToken, nowSeconds: number): User {
  const { exp, nbf, aud } = claims;
  if (typeof exp !== 'number' || nowSeconds >= exp) throw new Error('token is expired');
  if (typeof nbf === 'number' && nowSeconds + LEEWAY_SECONDS < nbf) throw new Error('token is not valid yet');
  const audiences: readonly unknown[] = [aud].flat();
  if (!rules.audiences.some((audience) => audiences.includes(audience)))
    throw new Error(`expected audience in ${JSON.stringify(rules.audiences)} got ${JSON.stringify(aud)}`);
  return userFromClaims(rules, claims);
}
