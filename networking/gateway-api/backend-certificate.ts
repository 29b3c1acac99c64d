/** Resolves the client certificate that a Gateway presents to backends (GEP-3155). */
import type { PlannedPool } from '../proxy/routing-plan.js';
import type { ProxyCertificate, WeightedTarget } from '../proxy/routing-table.js';
import { GATEWAY_GROUP, type GatewayItem } from '../../schemas/messages/gateway-objects.js';
import { type GatewaySources, isGranted, namespaceOf } from './gateway-sources.js';
import type { RankedRule } from './precedence.js';

export type BackendCertificate =
  | { readonly certificate: ProxyCertificate & { readonly id: string } }
  | { readonly problem: { readonly reason: string; readonly message: string } };

/** Returns undefined if the Gateway specifies none. */
export function resolveBackendCertificate(
  { grants, secrets }: GatewaySources,
  key: string,
  { tls }: GatewayItem,
): BackendCertificate | undefined {
  const reference = tls?.backend?.clientCertificateRef;
  if (!reference) return undefined;
  const from = { group: GATEWAY_GROUP, kind: 'Gateway', namespace: namespaceOf(key) };
  const { group = '', kind = 'Secret', name, namespace = from.namespace } = reference;
  const secret = `${namespace}/${name}`;
  const problem = (reason: string, message: string) => ({ problem: { reason, message } });
  if (group !== '' || kind !== 'Secret')
    return problem('InvalidClientCertificateRef', `clientCertificateRef must refer to a Secret, not a ${kind}`);
  if (!isGranted(grants, from, { group, kind, name, namespace }))
    return problem('RefNotPermitted', `no ReferenceGrant permits the reference to Secret ${secret}`);
  const read = secrets.get(secret)?.certificate;
  return read && !('problem' in read)
    ? { certificate: read }
    : problem('InvalidClientCertificateRef', `Secret ${secret} ${read ? read.problem : 'was not found'}`);
}

/** Specializes rules and pools for one Gateway: each TLS pool is copied to carry the Gateway's client certificate. */
export function withCertificate(
  rules: readonly RankedRule[],
  pools: Readonly<Record<string, PlannedPool>>,
  certificate: string,
): { readonly rules: readonly RankedRule[]; readonly pools: Readonly<Record<string, PlannedPool>> } {
  const mark = certificate.slice(0, 8);
  const own: Record<string, PlannedPool> = {};
  const targetOf = (target: WeightedTarget): WeightedTarget => {
    const pool = 'pool' in target ? pools[target.pool] : undefined;
    if (!('pool' in target) || !pool?.trust) return target;
    const id = `${target.pool}.${mark}`;
    own[id] = { ...pool, trust: { ...pool.trust, certificate } };
    return { ...target, pool: id };
  };
  const changed = rules.map((rule): RankedRule => {
    if (rule.action.kind !== 'forward') return rule;
    const { targets } = rule.action;
    if (!targets.some((target) => 'pool' in target && pools[target.pool]?.trust)) return rule;
    return { ...rule, id: `${rule.id}.${mark}`, action: { ...rule.action, targets: targets.map(targetOf) } };
  });
  return { rules: changed, pools: own };
}
