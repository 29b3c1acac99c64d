/** The implementation-specific TLS options of listeners and BackendTLSPolicies, of which Troupe has none. */
import type { ConditionCause } from '../../schemas/messages/gateway-objects.js';

/** Any option may demand a check, such as a minimum version or a client certificate, so none can be ignored. */
export function rejectTlsOptions(
  field: string,
  options: Readonly<Record<string, string>> | undefined,
  reason: string,
): ConditionCause | undefined {
  const names = Object.keys(options ?? {}).join(', ');
  return names === '' ? undefined : { reason, message: `${field} are not supported: remove ${names}` };
}
