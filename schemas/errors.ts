/** Errors that can cross the bus and the API. Each maps to a Kubernetes Status with the standard reason. */

export interface StatusCause {
  reason?: string;
  message: string;
  field?: string;
}

export interface StatusDetails {
  name?: string;
  group?: string;
  kind?: string;
  uid?: string;
  causes?: StatusCause[];
  retryAfterSeconds?: number;
}

/** The wire format of metav1.Status. */
export interface Status {
  kind: 'Status';
  apiVersion: 'v1';
  metadata: Record<string, unknown>;
  status: 'Success' | 'Failure';
  message?: string;
  reason?: string;
  details?: StatusDetails;
  code?: number;
}

/** Identifies the object that an error is about, e.g. `{ group: 'apps', resource: 'deployments', name: 'web' }`. */
export interface ErrorSubject {
  group: string;
  resource: string;
  name: string;
}

/** Base class of all errors that are returned to callers. `code` is the HTTP status code. */
export class StatusError extends Error {
  constructor(
    readonly code: number,
    readonly reason: string,
    message: string,
    readonly details?: StatusDetails,
  ) {
    super(message);
    this.name = new.target.name;
  }

  toStatus(): Status {
    return {
      kind: 'Status',
      apiVersion: 'v1',
      metadata: {},
      status: 'Failure',
      message: this.message,
      ...(this.reason ? { reason: this.reason } : {}),
      ...(this.details ? { details: this.details } : {}),
      code: this.code,
    };
  }

  /** Converts a received Status back into an error. */
  static fromStatus(status: Status): StatusError {
    return new StatusError(status.code ?? 500, status.reason ?? '', status.message ?? '', status.details);
  }
}

const qualifiedResource = ({ resource, group }: ErrorSubject) => (group ? `${resource}.${group}` : resource);
const subjectDetails = ({ name, group, resource }: ErrorSubject): StatusDetails => ({
  ...(name ? { name } : {}),
  ...(group ? { group } : {}),
  ...(resource ? { kind: resource } : {}),
});

export class BadRequestError extends StatusError {
  constructor(message: string, details?: StatusDetails) {
    super(400, 'BadRequest', message, details);
  }
}

export class UnauthorizedError extends StatusError {
  constructor(message = 'Unauthorized') {
    super(401, 'Unauthorized', message);
  }
}

export class ForbiddenError extends StatusError {
  constructor(about: ErrorSubject, reason: string, causes?: StatusCause[]) {
    // Non-resource URLs have no resource, and list and create requests have no name.
    const name = about.name ? ` ${JSON.stringify(about.name)}` : '';
    super(403, 'Forbidden', `${about.resource ? `${qualifiedResource(about)}${name} is ` : ''}forbidden: ${reason}`, {
      ...subjectDetails(about),
      ...(causes ? { causes } : {}),
    });
  }
}

export class NotFoundError extends StatusError {
  constructor(about: ErrorSubject) {
    super(
      404,
      'NotFound',
      `${qualifiedResource(about)} ${JSON.stringify(about.name)} not found`,
      subjectDetails(about),
    );
  }
}

export class AlreadyExistsError extends StatusError {
  constructor(about: ErrorSubject) {
    super(
      409,
      'AlreadyExists',
      `${qualifiedResource(about)} ${JSON.stringify(about.name)} already exists`,
      subjectDetails(about),
    );
  }
}

/** Every name generated from `generateName` was already taken. The client may retry. */
export class GeneratedNameError extends StatusError {
  constructor({ message, details }: AlreadyExistsError) {
    const reason = 'the server was not able to generate a unique name for the object';
    super(409, 'AlreadyExists', `${message}, ${reason}`, { ...details, retryAfterSeconds: 1 });
  }
}

export class ConflictError extends StatusError {
  constructor(
    about: ErrorSubject,
    reason = 'the object has been modified; please apply your changes to the latest version and try again',
  ) {
    super(
      409,
      'Conflict',
      `Operation cannot be fulfilled on ${qualifiedResource(about)} ${JSON.stringify(about.name)}: ${reason}`,
      subjectDetails(about),
    );
  }
}

/** The resourceVersion of a watch or continue token is older than the oldest entry in the change log. */
export class GoneError extends StatusError {
  constructor(message: string) {
    super(410, 'Expired', message);
  }
}

/** One validation failure, like Kubernetes' `field.Error`. */
export interface FieldError {
  /**
   * FieldValueRequired, FieldValueInvalid, FieldValueNotSupported, FieldValueDuplicate, FieldValueForbidden,
   * FieldValueTooLong, FieldValueTooMany, FieldValueTypeInvalid, FieldValueNotFound
   */
  reason: string;
  /** The field path in Kubernetes' notation: `spec.containers[0].image`. */
  field: string;
  /** The message without the path: `Required value`, `Invalid value: "x": must be …`. */
  message: string;
}

/** A long list can have several errors for each item, and each can quote a long value. Further errors are omitted. */
const CAUSES_MAX = 1_000;
const CAUSES_LENGTH_MAX = 1024 * 1024;

function distinctErrors(errors: readonly FieldError[]): Map<string, FieldError> {
  const distinct = new Map<string, FieldError>();
  let length = 0;
  for (const error of errors) {
    const text = `${error.field}: ${error.message}`;
    distinct.set(text, error);
    length += text.length;
    if (distinct.size === CAUSES_MAX || length > CAUSES_LENGTH_MAX) break;
  }
  return distinct;
}

export class InvalidError extends StatusError {
  constructor(about: { group: string; kind: string; name: string | undefined }, errors: readonly FieldError[]) {
    const distinct = distinctErrors(errors);
    const texts = [...distinct.keys()];
    const kind = about.group ? `${about.kind}.${about.group}` : about.kind;
    const list = texts.length === 1 ? texts[0] : `[${texts.join(', ')}]`;
    const name = about.name ?? ''; // The missing name may be the validation error.
    super(422, 'Invalid', `${kind} ${JSON.stringify(name)} is invalid: ${list}`, {
      ...(name ? { name } : {}),
      ...(about.group ? { group: about.group } : {}),
      kind: about.kind,
      causes: Array.from(distinct.values(), ({ reason, field, message }) => ({ reason, message, field })),
    });
  }
}

export class RequestEntityTooLargeError extends StatusError {
  constructor(reason: string) {
    super(413, 'RequestEntityTooLarge', `Request entity too large: ${reason}`);
  }
}

export class TooManyRequestsError extends StatusError {
  constructor(message: string, retryAfterSeconds = 1, causes?: StatusCause[]) {
    super(429, 'TooManyRequests', message, {
      ...(retryAfterSeconds > 0 ? { retryAfterSeconds } : {}),
      ...(causes ? { causes } : {}),
    });
  }
}

export class InternalError extends StatusError {
  constructor(message: string) {
    super(500, 'InternalError', `Internal error occurred: ${message}`, { causes: [{ reason: '', message }] });
  }
}

export class ServiceUnavailableError extends StatusError {
  constructor(message: string, retryAfterSeconds = 1) {
    super(503, 'ServiceUnavailable', message, { retryAfterSeconds });
  }
}

/** The request may or may not have taken effect. Callers must not treat this as a definite failure. */
export class TimeoutError extends StatusError {
  constructor(message: string, details: StatusDetails = {}) {
    super(504, 'Timeout', message, details);
  }
}
