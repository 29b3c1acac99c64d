/** The newest revision that any client has seen. Any later consistent read must be at least this new. */
import { decodeResourceVersion } from '../../../../../schemas/meta/resource-version.js';

export class AcknowledgedRevision {
  #revision = 0;

  get revision(): number {
    return this.#revision;
  }

  hears(resourceVersion: string | undefined): void {
    const revision = decodeResourceVersion(resourceVersion ?? '')?.revision ?? 0;
    if (revision > this.#revision) this.#revision = revision;
  }
}
