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
