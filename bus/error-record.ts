/** Serializes errors, so that the receiver gets an error of the same class and with the same Status. */
import {
  AlreadyExistsError,
  BadRequestError,
  ConflictError,
  ForbiddenError,
  GeneratedNameError,
  GoneError,
  InternalError,
  InvalidError,
  NotFoundError,
  RequestEntityTooLargeError,
  ServiceUnavailableError,
  type StatusDetails,
  StatusError,
  TimeoutError,
  TooManyRequestsError,
  UnauthorizedError,
} from '../schemas/errors.js';
import { AnswerLostError, AskTimeoutError, MessageTooLargeError, NoResponderError, NotServedHereError } from './bus.js';
import { MalformedMessageError } from './codec.js';

/**
 * `[class, message]`, or `[class, message, code, reason, details]` for a StatusError. The class is an explicit tag,
 * because a minifier may change class names.
 */
export type ErrorRecord = readonly [string, string, number?, string?, StatusDetails?];

/**
 * The wire tags of the classes in schemas/errors.ts. An unlisted subclass arrives as a plain StatusError with the same
 * Status.
 */
const statusClasses: ReadonlyMap<string, { readonly prototype: StatusError }> = new Map([
  ['BadRequest', BadRequestError],
  ['Unauthorized', UnauthorizedError],
  ['Forbidden', ForbiddenError],
  ['NotFound', NotFoundError],
  ['AlreadyExists', AlreadyExistsError],
  ['GeneratedName', GeneratedNameError],
  ['Conflict', ConflictError],
  ['Gone', GoneError],
  ['Invalid', InvalidError],
  ['RequestEntityTooLarge', RequestEntityTooLargeError],
  ['TooManyRequests', TooManyRequestsError],
  ['Internal', InternalError],
  ['ServiceUnavailable', ServiceUnavailableError],
  ['Timeout', TimeoutError],
  ['Status', StatusError],
] as [string, { readonly prototype: StatusError }][]);

const busClasses: ReadonlyMap<string, new (message: string) => Error> = new Map<string, new (message: string) => Error>(
  [
    ['AnswerLost', AnswerLostError],
    ['NotServedHere', NotServedHereError],
    ['NoResponder', NoResponderError],
    ['AskTimeout', AskTimeoutError],
    ['MessageTooLarge', MessageTooLargeError],
  ],
);

const tagOfPrototype = new Map<object, string>(
  [...statusClasses].map(([tag, statusClass]) => [statusClass.prototype, tag]),
);
const messageCharactersMax = 64 * 1024;

export function encodeError(error: unknown): ErrorRecord {
  if (error instanceof StatusError) {
    const tag = tagOfPrototype.get(Object.getPrototypeOf(error) as object) ?? 'Status';
    return [tag, error.message, error.code, error.reason, error.details];
  }
  const message = (error instanceof Error ? error.message : String(error)).slice(0, messageCharactersMax);
  for (const [tag, busClass] of busClasses) if (error instanceof busClass) return [tag, message];
  return ['Error', message];
}

/** Rebuilds an error from its record. Throws MalformedMessageError. */
export function decodeError(record: unknown): Error {
  if (!Array.isArray(record)) throw new MalformedMessageError('the error record is not an array');
  const [tag, message, code, reason, details] = record as unknown[];
  if (typeof tag !== 'string' || typeof message !== 'string')
    throw new MalformedMessageError('the error record has no class or no message');
  const statusClass = statusClasses.get(tag);
  if (statusClass) return restoreStatusError(statusClass.prototype, message, code, reason, details);
  const BusError = busClasses.get(tag);
  return BusError ? new BusError(message) : new Error(message);
}

function restoreStatusError(
  prototype: StatusError,
  message: string,
  code: unknown,
  reason: unknown,
  details: unknown,
): StatusError {
  if (typeof code !== 'number' || typeof reason !== 'string' || !isDetails(details))
    throw new MalformedMessageError('the Status record has no code, no reason or invalid details');
  // Bypass the subclass constructor: it would format a new message, and this one is already complete.
  const error = Object.setPrototypeOf(
    new StatusError(code, reason, message, details ?? undefined),
    prototype,
  ) as StatusError;
  error.name = prototype.constructor.name;
  return error;
}

const isDetails = (details: unknown): details is StatusDetails | undefined | null =>
  details === undefined || details === null || (typeof details === 'object' && !Array.isArray(details));
