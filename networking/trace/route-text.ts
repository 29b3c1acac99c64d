/** Formats the paths and actions of routing rules. Pure. */
import type { IngressProxyStatus } from '../proxy/ingress-proxy-status.js';
import type { PathMatch, ProxyAction } from '../proxy/routing-table.js';

export const pathText = ({ kind, value }: PathMatch): string =>
  kind === 'prefix' ? value : `${value} (${kind === 'exact' ? 'exactly' : 'regular expression'})`;

export function actionText({ pools }: Pick<IngressProxyStatus, 'pools'>, action: ProxyAction): string {
  if (action.kind === 'answer') return `${action.status}: ${action.reason}`;
  if (action.kind === 'redirect')
    return `${action.status} to ${action.location ?? `${action.scheme ?? ''}://${action.host ?? '…'}`}`;
  return action.targets
    .map((target) => {
      const share = action.targets.length > 1 ? ` (${target.weight})` : '';
      if ('answer' in target) return `${target.answer.status}: ${target.answer.reason}${share}`;
      const pool = pools[target.pool];
      const ready = pool?.ends.filter(({ isLeaving }) => !isLeaving).length ?? 0;
      return `${pool?.source ?? target.pool}, ${ready === 0 ? 'no pod is ready: 503' : `${ready} pod${ready === 1 ? '' : 's'}`}${share}`;
    })
    .join('; ');
}
