/**
 * Sends generated requests to Troupe's ingress proxy and to a real nginx that serves the same Ingresses.
 * TROUPE_DIFFERENTIAL_REQUESTS sets their number (`npm run check -- ingress-differential`: 20,000), and
 * TROUPE_DIFFERENTIAL_SEED selects other requests.
 */
import test from 'ava';
import { findServer } from '../../harness/programs/debian-binary.js';
import { compareOutcomes } from './compare.js';
import { findBypass } from './guards.js';
import { KNOWN_DIFFERENCES } from './known-differences.js';
import { type Exchange, type Outcome, startProxyPair } from './proxy-pair.js';
import { generateRequest } from './requests.js';
import { excludesClient, SITES } from './sites.js';

const COUNT = Number(process.env['TROUPE_DIFFERENTIAL_REQUESTS'] ?? 1_500);
const SEED = Number(process.env['TROUPE_DIFFERENTIAL_SEED'] ?? 1);
const CLIENTS = 4;
const FAILURES_SHOWN_MAX = 10;

const [nginx, haproxy] = [findServer('nginx'), findServer('haproxy')];
const [why] = [nginx, haproxy].flatMap((found) => (found.binary === undefined ? [found.why] : []));

const shorten = (value: unknown): string =>
  JSON.stringify(value)
    .replaceAll(/(\w)\1{40,}/g, (run) => `${run[0]}×${run.length}`)
    .slice(0, 400);
const summarize = ({ status, forwarded }: Outcome): string =>
  forwarded ? `${status} from ${forwarded.site.name}` : String(status);

function describeExchange({ request: { method, target, version, headers }, nginx, troupe }: Exchange): string {
  return `${shorten([`${method} ${target} ${version}`, ...headers])}: nginx ${summarize(nginx)}, Troupe ${summarize(troupe)}`;
}

const shortest = (failures: readonly string[]): string[] =>
  failures.toSorted((a, b) => a.length - b.length).slice(0, FAILURES_SHOWN_MAX);

(why ? test.skip : test)(
  `no request bypasses an access rule, and every difference from nginx is a known one${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const send = await startProxyPair({ nginx: nginx.binary!, haproxy: haproxy.binary! }, (cleanUp) =>
      t.teardown(cleanUp),
    );
    const [bypasses, unknown]: [string[], string[]] = [[], []];
    const counts = new Map<string, number>();
    const count = (name: string) => counts.set(name, (counts.get(name) ?? 0) + 1);
    const agreed = new Set<string | number>();
    const judge = (exchange: Exchange) => {
      const bypass = findBypass(exchange);
      if (bypass) bypasses.push(`${bypass}: ${describeExchange(exchange)}`);
      const differences = compareOutcomes(exchange);
      const names = differences.map((difference) => {
        const { aspect, ofNginx, ofTroupe } = difference;
        const name = Object.entries(KNOWN_DIFFERENCES).find(([, applies]) => applies(difference))?.[0];
        if (!name) unknown.push(`${aspect} ${shorten([ofNginx, ofTroupe])}: ${describeExchange(exchange)}`);
        return name ?? 'unknown';
      });
      for (const name of new Set(names)) count(name);
      if (differences.length === 0) count('identical');
      if (differences[0]?.aspect !== 'route')
        agreed.add(exchange.troupe.forwarded?.site.name ?? exchange.troupe.status);
    };
    let next = 0;
    const runClient = async () => {
      while (next < COUNT) judge(await send(generateRequest(SEED, next++)));
    };
    await Promise.all(Array.from({ length: CLIENTS }, runClient));

    t.log(`${COUNT} requests from seed ${SEED}`);
    for (const [name, times] of [...counts].toSorted(([, a], [, b]) => b - a)) t.log(`${times} ${name}`);
    t.deepEqual(shortest(bypasses), [], `${bypasses.length} requests bypassed an access rule`);
    t.deepEqual(shortest(unknown), [], `${unknown.length} differences are not in known-differences.ts`);
    const reachable = SITES.filter(
      (site) => !excludesClient(site) && !Object.keys(site.annotations).some((name) => name.endsWith('-redirect')),
    );
    const expected = [...reachable.map(({ name }) => name), 301, 302, 308, 400, 401, 403, 404, 413];
    t.deepEqual(
      expected.filter((outcome) => !agreed.has(outcome)),
      [],
      'both proxies agreed on each outcome at least once',
    );
  },
);
