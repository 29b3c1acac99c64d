/** Resolves the CA certificates that a Gateway or BackendTLSPolicy refers to in ConfigMaps. */
import type { ObjectReference } from '../../schemas/messages/gateway-objects.js';
import { type GatewaySources, isGranted } from './gateway-sources.js';

export interface ResolvedCaBundle {
  /** The valid CA certificates in PEM; empty if there are none. */
  readonly pem: string;
  readonly flaw?: { readonly kind: 'kind' | 'missing' | 'forbidden'; readonly message: string };
}

/** `from` identifies the referring object. */
export function resolveCaBundle(
  { grants, caBundles }: Pick<GatewaySources, 'grants' | 'caBundles'>,
  from: { readonly group: string; readonly kind: string; readonly namespace: string },
  references: readonly ObjectReference[] = [],
): ResolvedCaBundle {
  const found = references.map(({ group = '', kind = 'ConfigMap', name, namespace = from.namespace }) => {
    const key = `${namespace}/${name}`;
    const problem = (of: 'kind' | 'missing' | 'forbidden', message: string) => ({
      pem: '',
      flaw: { kind: of, message },
    });
    if (group !== '' || kind !== 'ConfigMap')
      return problem('kind', `caCertificateRefs must refer to a ConfigMap, not a ${kind}`);
    if (!isGranted(grants, from, { group, kind, name, namespace }))
      return problem('forbidden', `no ReferenceGrant permits the reference to ConfigMap ${key}`);
    const read = caBundles.get(key);
    if (!read || 'problem' in read)
      return problem('missing', `ConfigMap ${key} ${read ? read.problem : 'was not found'}`);
    return { pem: read.pem, flaw: undefined };
  });
  const first = found.find(({ flaw }) => flaw)?.flaw;
  return { pem: found.map(({ pem }) => pem).join(''), ...(first && { flaw: first }) };
}
