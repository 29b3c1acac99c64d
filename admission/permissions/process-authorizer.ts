/** Authorization for the admission plugins that need it. */
import type { AccessAnswer, AccessQuestion } from '../../schemas/cel/values/authorizer.js';

export interface AdmissionAuthorizer {
  /** Returns synchronously if possible. */
  authorize(question: AccessQuestion): AccessAnswer | Promise<AccessAnswer>;
}

/** Delegates to the authorizer of this process's API server. A process without one loads an authorizer on first use. */
export class ProcessAuthorizer implements AdmissionAuthorizer {
  #granted: AdmissionAuthorizer | undefined;
  #loading: Promise<AdmissionAuthorizer> | undefined;

  constructor(private readonly otherwise: () => Promise<AdmissionAuthorizer>) {}

  /** Sets the authorizer to delegate to. */
  follow(authorizer: AdmissionAuthorizer): void {
    this.#granted = authorizer;
  }

  authorize(question: AccessQuestion): AccessAnswer | Promise<AccessAnswer> {
    return this.#granted ? this.#granted.authorize(question) : this.#loadLazily(question);
  }

  async #loadLazily(question: AccessQuestion): Promise<AccessAnswer> {
    this.#loading ??= this.otherwise();
    try {
      this.#granted ??= await this.#loading;
    } catch (error) {
      this.#loading = undefined;
      throw error;
    }
    return this.#granted.authorize(question);
  }
}
