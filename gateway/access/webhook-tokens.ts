/**
 * Authenticates tokens by sending a TokenReview to a webhook, and caches the results:
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#webhook-token-authentication.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { RateLimitedWarnings } from '../../runtime/process/rate-limited-warnings.js';
import { ResponseCache } from '../../runtime/webhooks/response-cache.js';
import type { PostReview } from '../../runtime/webhooks/post-json.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import type { TokenVerifier } from './authenticator.js';
import { authenticated, type User } from './user.js';

const TIMEOUT_MS = 10_000;

export interface TokenReviewRules {
  readonly version: 'v1' | 'v1beta1';
  readonly cacheTtlMs: number;
}

/** A wrapper, so that rejections (`user` is undefined) can be cached too. */
interface CachedReview {
  readonly user: User | undefined;
}

export class WebhookTokens implements TokenVerifier {
  readonly #responses: ResponseCache<CachedReview>;
  readonly #warnings: RateLimitedWarnings;

  constructor(
    private readonly rules: TokenReviewRules,
    private readonly post: PostReview,
    clock: Clock,
    logger: Logger,
  ) {
    this.#responses = new ResponseCache(clock);
    this.#warnings = new RateLimitedWarnings(clock, logger);
  }

  async verify(token: string): Promise<User | undefined> {
    const question = createHash('sha256').update(token).digest('base64');
    const known = this.#responses.get(question);
    if (known) return known.user;
    try {
      const apiVersion = `authentication.k8s.io/${this.rules.version}`;
      const review = await this.post({ kind: 'TokenReview', apiVersion, spec: { token } }, TIMEOUT_MS);
      const answer = { user: userIn(review) };
      this.#responses.set(question, answer, this.rules.cacheTtlMs);
      return answer.user;
    } catch (error) {
      this.#warnings.warn({ error: (error as Error).message }, 'failed to query the token authentication webhook');
      return undefined;
    }
  }
}

/** Throws if the response is malformed. */
function userIn(review: unknown): User | undefined {
  const status = isJsonObject(review) ? review['status'] : undefined;
  if (!isJsonObject(status)) throw new Error('the webhook response has no status');
  if (status['authenticated'] !== true) return undefined;
  const { username, uid, groups, extra }: JsonObject = isJsonObject(status['user']) ? status['user'] : {};
  if (typeof username !== 'string' || username === '') throw new Error('the webhook response has no username');
  return authenticated({
    name: username,
    groups: textsIn(groups, 'groups'),
    ...(typeof uid === 'string' && uid !== '' && { uid }),
    ...(isJsonObject(extra) && {
      extra: Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, textsIn(values, `extra.${key}`)])),
    }),
  });
}

function textsIn(value: unknown, what: string): readonly string[] {
  const all: readonly unknown[] = [value ?? []].flat();
  if (all.every((item) => typeof item === 'string')) return all;
  throw new Error(`the user's ${what} must be strings`);
}
