/**
 * Delays denials until the default roles exist, so that startup need not wait for about a hundred objects to be
 * created.
 */
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from './authorizer.js';
import type { User } from './user.js';

export class LazyRoles implements Authorizer {
  #areLoaded = false;
  readonly #created: Promise<void>;
  #resolveCreated!: () => void;

  constructor(private readonly authorizer: Authorizer) {
    this.#created = new Promise((resolve) => (this.#resolveCreated = resolve));
  }

  get areLoaded(): boolean {
    return this.#areLoaded;
  }

  /** Releases the waiting requests, even if the roles could not be created. */
  markCreated(arePresent: boolean): void {
    this.#areLoaded = arePresent;
    this.#resolveCreated();
  }

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    const decision = this.authorizer.authorize(attributes);
    if (this.#areLoaded) return decision;
    return this.#retryOnceLoaded(decision, attributes);
  }

  async rulesFor(user: User, namespace: string): Promise<AccessRules> {
    await this.#created;
    return this.authorizer.rulesFor(user, namespace);
  }

  async #retryOnceLoaded(
    decision: AccessDecision | Promise<AccessDecision>,
    attributes: AccessAttributes,
  ): Promise<AccessDecision> {
    const now = await decision;
    if (now.allowed) return now;
    await this.#created;
    return this.authorizer.authorize(attributes);
  }
}
