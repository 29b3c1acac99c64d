/** The API behind a dashboard, as one user. The dashboard has no permissions of its own. */
import type { WebSocket } from 'ws';
import { StatusError } from '../../../schemas/errors.js';
import type { AccessAttributes } from '../../../gateway/access/authorizer.js';
import type { User } from '../../../gateway/access/user.js';
import type { ApiRequest, ApiResponse } from '../../../gateway/api-request.js';

export interface Backend {
  /** Adds the user's credentials. Never rejects: errors become responses. */
  handle(request: ApiRequest): Promise<ApiResponse>;
  /** Returns a WebSocket that is still connecting. */
  openWebSocket(target: string, protocol: string): Promise<WebSocket>;
  /** Throws UnauthorizedError if the credentials are no longer valid. */
  identify(): Promise<User>;
  /** Throws ForbiddenError. */
  authorize(attributes: AccessAttributes): Promise<void>;
}

export interface Backends {
  /** Without a bearer token, the backend acts as the user who started the dashboard. */
  connect(bearer: string | undefined, clientAddress: string): Backend;
  /** Whether the request's body must be streamed. */
  isProxied(target: string): boolean;
  /** How often open streams are authorized again. */
  readonly recheckMs: number;
}

export class BackendUnreachableError extends StatusError {
  constructor(message: string) {
    super(502, 'ServiceUnavailable', message);
  }
}

const MESSAGE_CHARACTERS_MAX = 2_000;

/** Converts the body of an error response, which may be a Status or plain text. */
export function parseFailure(code: number, body: Uint8Array): StatusError {
  const text = Buffer.from(body).toString();
  try {
    const status = JSON.parse(text);
    if (status.kind === 'Status') return StatusError.fromStatus({ ...status, code });
  } catch {
    // Not JSON.
  }
  return new StatusError(code, '', text.trim().slice(0, MESSAGE_CHARACTERS_MAX));
}
