/** Lists the certificate Secrets and CA ConfigMaps that Gateways and policies refer to, as `namespace/name`. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type {
  GatewayItem,
  ListenerSetItem,
  ObjectReference,
  PolicyItem,
} from '../../schemas/messages/gateway-objects.js';
import { namespaceOf } from './gateway-sources.js';

const keysOf = (of: ObjectKey, references: readonly (ObjectReference | undefined)[] = []): ObjectKey[] =>
  references.flatMap((reference) => (reference ? [`${reference.namespace ?? namespaceOf(of)}/${reference.name}`] : []));

export const gatewaySecrets = (key: ObjectKey, { listeners, ...more }: GatewayItem | ListenerSetItem): ObjectKey[] => [
  ...listeners.flatMap(({ tls }) => keysOf(key, tls?.certificateRefs)),
  ...keysOf(key, 'tls' in more ? [more.tls?.backend?.clientCertificateRef] : []),
];

export const gatewayCaConfigMaps = (key: ObjectKey, { tls }: Pick<GatewayItem, 'tls'>): ObjectKey[] =>
  [tls?.frontend?.default, ...(tls?.frontend?.perPort ?? []).map((entry) => entry.tls)].flatMap((entry) =>
    keysOf(key, entry?.validation?.caCertificateRefs),
  );

export const policyCaConfigMaps = (key: ObjectKey, { validation }: PolicyItem): ObjectKey[] =>
  keysOf(key, validation.caCertificateRefs);
