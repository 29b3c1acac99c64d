/**
 * Delays denials until the default roles exist, so that startup need not wait for about a hundred objects to be
 * created.
 */
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from './authorizer.js';
import type { User } from './user.js';

export class LazyRoles implements Authorizer {
  #areLoaded = false;
  readonly #made: Promise<void>;
  #end!: () => void;

  constructor(private readonly rights: Authorizer) {
    this.#made = new Promise((resolve) => (this.#end = resolve));
  }

  get areThere(): boolean {
    return this.#areLoaded;
  }

  /** Releases the waiting requests, even if the roles could not be created. */
  made(arePresent: boolean): void {
    this.#areLoaded = arePresent;
    this.#end();
  }

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    const decision = this.rights.authorize(attributes);
    if (this.#areLoaded) return decision;
    return this.#orLater(decision, attributes);
  }

  async rulesFor(user: User, namespace: string): Promise<AccessRules> {
    await this.#made;
    return this.rights.rulesFor(user, namespace);
  }

  async #orLater(
    decision: AccessDecision | Promise<AccessDecision>,
    attributes: AccessAttributes,
  ): Promise<AccessDecision> {
    const now = await decision;
    if (now.allowed) return now;
    await this.#made;
    return this.rights.authorize(attributes);
  }
}
