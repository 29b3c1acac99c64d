/** Whether a Gateway asks clients for a certificate, port by port (GEP-91). Pure. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import {
  type ClientValidation,
  type ConditionCause,
  GATEWAY_GROUP,
  type GatewayItem,
  type GatewayListener,
} from './gateway-objects.js';
import { type GatewaySources, namespaceOf } from './gateway-sources.js';
import { trustedAuthorities } from './trusted-authorities.js';

const FALLBACK = 'AllowInsecureFallback';
const reasons = {
  kind: 'InvalidCACertificateKind',
  missing: 'InvalidCACertificateRef',
  forbidden: 'RefNotPermitted',
} as const;

export interface AskedClients {
  /** PEM of authorities. Absent: everybody may come. */
  readonly clients?: string;
  /** The same, where clients are asked for a certificate and get in without a good one, too. */
  readonly invited?: string;
  readonly unresolved?: ConditionCause;
  /** Nobody could come, so it serves nothing. */
  readonly refused?: ConditionCause;
}

const validationsOf = ({ tls }: Pick<GatewayItem, 'tls'>): readonly (ClientValidation | undefined)[] => [
  tls?.frontend?.default?.validation,
  ...(tls?.frontend?.perPort ?? []).map((one) => one.tls?.validation),
];

export const isInsecure = (gateway: Pick<GatewayItem, 'tls'>): boolean =>
  validationsOf(gateway).some((one) => one?.mode === FALLBACK);

/** What is said of a port counts instead of the default. */
export function askedClients(
  sources: GatewaySources,
  gateway: ObjectKey,
  { tls }: GatewayItem,
  { port, protocol }: GatewayListener,
): AskedClients {
  if (protocol !== 'HTTPS') return {};
  const { default: usual, perPort = [] } = tls?.frontend ?? {};
  const own = perPort.find((one) => one.port === port);
  const validation = own ? own.tls?.validation : usual?.validation;
  if (!validation) return {};
  const from = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(gateway) };
  const { pem, flaw } = trustedAuthorities(sources, from, validation.caCertificateRefs);
  return {
    ...(pem && (validation.mode === FALLBACK ? { invited: pem } : { clients: pem })),
    ...(flaw && { unresolved: { reason: reasons[flaw.kind], message: flaw.message } }),
    ...(!pem && { refused: { reason: 'NoValidCACertificate', message: flaw?.message ?? 'it names no authority' } }),
  };
}
