import type { FailureStatus } from '../../schemas/dashboard/protocol.js';

/** A failed request, with the server's Status. `code` is 0 if the server was unreachable. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly code: number;
  readonly reason: string;

  constructor(
    readonly status: FailureStatus,
    readonly auditId?: string,
  ) {
    super(status.message ?? `The server responded with status ${status.code}.`);
    this.code = status.code;
    this.reason = status.reason ?? '';
  }
}

/**
 * A write that may have been carried out. Either no response arrived, or `failure` answers a repetition, which the first
 * attempt's success can cause. The code and the reason are those of `failure`.
 */
export class UnknownResultError extends ApiError {
  readonly isResultUnknown = true;

  constructor(failure: ApiError) {
    const message = `No response arrived, so the change may or may not have been made. ${
      failure.code === 0 ? 'Check before you try again.' : `The last answer was: ${failure.message}`
    }`;
    super({ ...failure.status, message }, failure.auditId);
  }
}

export function unreachableError(): ApiError {
  return new ApiError({ code: 0, reason: 'Unreachable', message: 'The server is unreachable.' });
}

export async function errorOfResponse(response: Response): Promise<ApiError> {
  const auditId = response.headers.get('audit-id') ?? undefined;
  const text = await response.text().catch(() => '');
  try {
    const status = JSON.parse(text) as FailureStatus & { readonly kind?: string };
    if (status.kind === 'Status') return new ApiError({ ...status, code: response.status }, auditId);
  } catch {
    // A proxy or an extension API server may respond with plain text.
  }
  return new ApiError({ code: response.status, message: text.trim().slice(0, 500) || undefined }, auditId);
}
