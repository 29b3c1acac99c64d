/** Finds the aspects in which the two proxies treated a request differently. Pure. */
import { headerValues } from './http-message.js';
import type { Exchange, Forwarded, Outcome } from './proxy-pair.js';
import { ID_HEADER } from './requests.js';

export interface Difference extends Exchange {
  /** `route`, `method`, `target`, `body`, `request header NAME` or `response header NAME`. */
  readonly aspect: string;
  readonly ofNginx: string;
  readonly ofTroupe: string;
}

/** These describe one connection or one exchange, not the request. */
const UNCOMPARED = new Set(['connection', 'content-length', 'transfer-encoding', ID_HEADER]);

/** If the two proxies routed the request differently, nothing else is compared. */
export function compareOutcomes(exchange: Exchange): Difference[] {
  const [ofNginx, ofTroupe] = [describeOutcome(exchange.nginx), describeOutcome(exchange.troupe)];
  const aspects = ofNginx.get('route') === ofTroupe.get('route') ? [...ofNginx.keys(), ...ofTroupe.keys()] : ['route'];
  return [...new Set(aspects)]
    .map((aspect) => ({
      ...exchange,
      aspect,
      ofNginx: ofNginx.get(aspect) ?? '',
      ofTroupe: ofTroupe.get(aspect) ?? '',
    }))
    .filter((one) => one.ofNginx !== one.ofTroupe);
}

function describeOutcome({ status, headers, forwarded, port }: Outcome): Map<string, string> {
  return new Map([
    ['route', forwarded ? `${status} from ${forwarded.site.name}` : String(status)],
    ...['location', 'www-authenticate'].map(
      (name) => [`response header ${name}`, headerValues(headers, name).join('\n')] as const,
    ),
    ...(forwarded ? describeForwarded(forwarded, port) : []),
  ]);
}

function describeForwarded({ method, target, body, headers }: Forwarded, port: number): (readonly [string, string])[] {
  const generalize = (name: string, value: string) => {
    if (name === 'x-request-id') return value.replace(/^[0-9a-f]{32}$/, '(generated)');
    return name === 'x-forwarded-port' && value === String(port) ? '(own port)' : value || '(empty)';
  };
  const byName = Map.groupBy(
    headers.filter(([name]) => !UNCOMPARED.has(name)),
    ([name]) => name,
  );
  return [
    ['method', method],
    ['target', target],
    ['body', `${body.length} bytes`],
    ...Array.from(
      byName,
      ([name, all]) => [`request header ${name}`, all.map(([, value]) => generalize(name, value)).join('\n')] as const,
    ),
  ];
}
