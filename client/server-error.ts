export interface Status {
  readonly kind?: string;
  readonly status?: string;
  readonly message?: string;
  readonly reason?: string;
  readonly code?: number;
  readonly details?: {
    readonly kind?: string;
    readonly causes?: readonly { readonly reason?: string; readonly message?: string }[];
  };
}

/** An error response from the server, worded as kubectl prints it. */
export class ServerError extends Error {
  constructor(readonly status: Status) {
    super(`Error from server${status.reason ? ` (${status.reason})` : ''}: ${status.message ?? `code ${status.code}`}`);
  }
}

export const hasCode = (error: unknown, ...codes: readonly number[]): error is ServerError =>
  error instanceof ServerError && codes.includes(error.status.code ?? 0);

/** Returns a rejection handler that yields undefined for these status codes. */
export const ignoring =
  (...codes: readonly number[]) =>
  (error: unknown): undefined => {
    if (!hasCode(error, ...codes)) throw error;
  };
