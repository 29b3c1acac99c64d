/** The continue token of a paginated list. It is opaque to clients. */
import { BadRequestError, StatusError } from '../../schemas/errors.js';
import type { ObjectKey } from '../../schemas/meta/object.js';

export interface ContinueToken {
  /** The list's resourceVersion, or '-1' to continue at the latest version. */
  readonly resourceVersion: string;
  /** The last key of the previous page. */
  readonly after: ObjectKey;
  /** When the first page was requested. */
  readonly sinceMs: number;
}

const VERSION = 'meta.k8s.io/v1';

export function encodeContinue({ resourceVersion, after, sinceMs }: ContinueToken): string {
  const token = { v: VERSION, rv: resourceVersion, start: after, since: sinceMs };
  return Buffer.from(JSON.stringify(token)).toString('base64url');
}

/** Throws BadRequestError. */
export function decodeContinue(text: string): ContinueToken {
  try {
    const token = JSON.parse(Buffer.from(text, 'base64url').toString()) as {
      v?: unknown;
      rv?: unknown;
      start?: unknown;
      since?: unknown;
    };
    const { v, rv, start, since } = token;
    if (v === VERSION && typeof rv === 'string' && typeof start === 'string' && typeof since === 'number') {
      return { resourceVersion: rv, after: start, sinceMs: since };
    }
  } catch {
    // Reported below.
  }
  throw new BadRequestError('invalid continue token: continue key is not valid: it was not issued by this server');
}

const EXPIRED =
  'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, ' +
  'or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an ' +
  'inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.';

/** A 410 with a token that continues from the same key, at the cost of an inconsistent list. */
export class ContinueExpiredError extends StatusError {
  readonly #next: string;

  constructor(after: ObjectKey, nowMs: number) {
    super(410, 'Expired', EXPIRED);
    this.#next = encodeContinue({ resourceVersion: '-1', after, sinceMs: nowMs });
  }

  override toStatus() {
    return { ...super.toStatus(), metadata: { continue: this.#next } };
  }
}
