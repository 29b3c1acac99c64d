/** Errors that only the HTTP layer produces. */
import { StatusError } from '../schemas/errors.js';

/** The path matches no served resource. */
export class UnknownPathError extends StatusError {
  constructor() {
    super(404, 'NotFound', 'the server could not find the requested resource', {});
  }
}

/**
 * The path is outside every served API. Sent as Go's plain-text 404 page, from which clients build their own message.
 */
export class NoPageError extends UnknownPathError {}

/** An aggregated API's server is unavailable. Sent as plain text, from which clients build their own message. */
export class UnavailableApiError extends StatusError {
  constructor(reason = 'service unavailable') {
    super(503, 'ServiceUnavailable', reason);
  }
}

/** Priority and fairness rejected the request. Sent as plain text, as kube-apiserver does. */
export class TooManyWaitingError extends StatusError {
  constructor() {
    super(429, 'TooManyRequests', 'Too many requests, please try again later.', { retryAfterSeconds: 1 });
  }
}

export class MethodNotAllowedError extends StatusError {
  constructor() {
    super(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource', {});
  }
}

export class NotAcceptableError extends StatusError {
  constructor(accepted: readonly string[]) {
    super(406, 'NotAcceptable', `only the following media types are accepted: ${accepted.join(', ')}`);
  }
}

export class UnsupportedMediaTypeError extends StatusError {
  constructor(accepted: readonly string[]) {
    super(
      415,
      'UnsupportedMediaType',
      `the body of the request was in an unknown format - accepted media types include: ${accepted.join(', ')}`,
    );
  }
}

export class NotImplementedError extends StatusError {
  constructor(message: string) {
    super(501, 'NotImplemented', message);
  }
}
