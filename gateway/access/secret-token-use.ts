/**
 * Labels token Secrets with the date of their last use, so that unused ones can be cleaned up:
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#legacy-serviceaccount-token-cleaner.
 */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { dayOf, INVALID_SINCE, LAST_USED, TOKEN_SECRET } from '../../schemas/kinds/access/token-use.js';

const NOTED_MAX = 4096;

export class SecretTokenUse {
  /** The UIDs of the Secrets that were labeled on `#day`. */
  readonly #recorded = new Set<string>();
  #day = '';

  constructor(
    private readonly client: Pick<ResourceClient, 'patch'>,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  /** Records a use. Returns false if the token has been invalidated after a long time without use. */
  allows({ key, uid, labels, fields }: Pick<CacheEntry, 'key' | 'uid' | 'labels' | 'fields'>): boolean {
    if (fields?.['type'] !== TOKEN_SECRET) return true;
    const today = dayOf(this.clock.now());
    if (this.#day !== today || this.#recorded.size >= NOTED_MAX) this.#recorded.clear();
    this.#day = today;
    if (labels?.[LAST_USED] !== today && !this.#recorded.has(uid)) this.#record(key, uid, today);
    return !labels?.[INVALID_SINCE];
  }

  #record(key: string, uid: string, today: string): void {
    this.#recorded.add(uid);
    const patch = { metadata: { labels: { [LAST_USED]: today } } };
    const written = this.client.patch('secrets', key, {
      patchType: 'merge',
      patch,
      target: '',
      preconditions: { uid },
    });
    written.catch(() => undefined); // Best effort: the date may be a day off, and the request must not wait.
  }
}
