/**
 * The discovery data of the Gateway API 1.6, standard channel. The schemas are loaded only when a type is requested.
 */
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import { GATEWAY_GROUP } from '../../schemas/messages/gateway-objects.js';

interface Named {
  readonly kind: string;
  readonly plural: string;
  readonly shortNames?: readonly string[];
  readonly scope?: 'Cluster' | 'Namespaced';
  /** The first is the storage version. */
  readonly versions?: readonly string[];
  readonly hasStatus?: false;
  readonly labels?: Record<string, string>;
}

const all: readonly Named[] = [
  {
    kind: 'BackendTLSPolicy',
    plural: 'backendtlspolicies',
    shortNames: ['btlspolicy'],
    labels: { [`${GATEWAY_GROUP}/policy`]: 'Direct' },
  },
  {
    kind: 'GatewayClass',
    plural: 'gatewayclasses',
    shortNames: ['gc'],
    scope: 'Cluster',
    versions: ['v1', 'v1beta1'],
  },
  { kind: 'Gateway', plural: 'gateways', shortNames: ['gtw'], versions: ['v1', 'v1beta1'] },
  { kind: 'GRPCRoute', plural: 'grpcroutes' },
  { kind: 'HTTPRoute', plural: 'httproutes', versions: ['v1', 'v1beta1'] },
  { kind: 'ListenerSet', plural: 'listenersets', shortNames: ['lset'] },
  {
    kind: 'ReferenceGrant',
    plural: 'referencegrants',
    shortNames: ['refgrant'],
    versions: ['v1beta1', 'v1'],
    hasStatus: false,
  },
  { kind: 'TCPRoute', plural: 'tcproutes' },
  { kind: 'TLSRoute', plural: 'tlsroutes' },
  { kind: 'UDPRoute', plural: 'udproutes' },
];

/** The CRDs without their schemas. */
export const gatewayApiNames: readonly CustomResourceDefinition[] = all.map(
  ({
    kind,
    plural,
    shortNames,
    scope = 'Namespaced',
    versions = ['v1'],
    hasStatus = true,
    labels,
  }): CustomResourceDefinition => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${GATEWAY_GROUP}`, labels, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: {
      group: GATEWAY_GROUP,
      scope,
      names: {
        kind,
        plural,
        singular: kind.toLowerCase(),
        listKind: `${kind}List`,
        categories: ['gateway-api'],
        ...(shortNames && { shortNames }),
      },
      versions: versions.map((name, index) => ({
        name,
        served: true,
        storage: index === 0,
        ...(hasStatus && { subresources: { status: {} } }),
      })),
    },
  }),
);
