/** Resolves a Gateway's client certificate validation for each port (GEP-91). */
import type { ObjectKey } from '../../schemas/meta/object.js';
import {
  type ClientValidation,
  type ConditionCause,
  GATEWAY_GROUP,
  type GatewayItem,
  type GatewayListener,
} from '../../schemas/messages/gateway-objects.js';
import { type GatewaySources, namespaceOf } from './gateway-sources.js';
import { resolveCaBundle } from './ca-bundle-refs.js';

const FALLBACK = 'AllowInsecureFallback';
const reasons = {
  kind: 'InvalidCACertificateKind',
  missing: 'InvalidCACertificateRef',
  forbidden: 'RefNotPermitted',
} as const;

export interface ResolvedClientValidation {
  /** The CA certificates, in PEM, that clients are verified against. Absent: all clients are admitted. */
  readonly clients?: string;
  /** Like `clients`, but clients without a valid certificate are admitted too. */
  readonly invited?: string;
  readonly unresolved?: ConditionCause;
  /** No client could be verified, so the listener is not served. */
  readonly refused?: ConditionCause;
}

const validationsOf = ({ tls }: Pick<GatewayItem, 'tls'>): readonly (ClientValidation | undefined)[] => [
  tls?.frontend?.default?.validation,
  ...(tls?.frontend?.perPort ?? []).map((entry) => entry.tls?.validation),
];

export const isInsecure = (gateway: Pick<GatewayItem, 'tls'>): boolean =>
  validationsOf(gateway).some((validation) => validation?.mode === FALLBACK);

/** A per-port setting overrides the default. */
export function resolveClientValidation(
  sources: GatewaySources,
  gateway: ObjectKey,
  { tls }: GatewayItem,
  { port, protocol }: GatewayListener,
): ResolvedClientValidation {
  if (protocol !== 'HTTPS') return {};
  const { default: fallback, perPort = [] } = tls?.frontend ?? {};
  const own = perPort.find((entry) => entry.port === port);
  const validation = own ? own.tls?.validation : fallback?.validation;
  if (!validation) return {};
  const from = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(gateway) };
  const { pem, flaw } = resolveCaBundle(sources, from, validation.caCertificateRefs);
  return {
    ...(pem && (validation.mode === FALLBACK ? { invited: pem } : { clients: pem })),
    ...(flaw && { unresolved: { reason: reasons[flaw.kind], message: flaw.message } }),
    ...(!pem && {
      refused: {
        reason: 'NoValidCACertificate',
        message: flaw?.message ?? 'client certificate validation specifies no CA certificate',
      },
    }),
  };
}
