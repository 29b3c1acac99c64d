/** Lists the hosts and paths that a changed Ingress no longer serves. Pure. */
import type { IIngressSpec } from '../../../schemas/api/networking-v1.js';
import type { KubeObject } from '../../../schemas/meta/object.js';

function routesOf(object: KubeObject | undefined): string[] {
  const { rules = [] } = (object?.kind === 'Ingress' ? (object['spec'] ?? {}) : {}) as IIngressSpec;
  return rules.flatMap(({ host = '*', http }) => http?.paths.map(({ path = '/' }) => host + path) ?? []);
}

export function warnOfDroppedRoutes(next: KubeObject, old: KubeObject | undefined): string[] {
  const kept = new Set(routesOf(next));
  const dropped = routesOf(old).filter((route) => !kept.has(route));
  return dropped.length > 0 ? [`it no longer has a rule for ${dropped.join(', ')}`] : [];
}
