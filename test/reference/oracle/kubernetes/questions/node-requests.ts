/** The HTTP requests and commands of probes. */
import { httpRequest } from '../../../../../node-agent/probes/http-request.js';
import { expandedCommand } from '../../../../../node-agent/probes/run-probe.js';
import type { Container } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, sortedJson } from '../mechanism.js';

const PATHS = '/ / / healthz a b ? = & ; : @ + * $ , ! ~ - . .. %20 %2F %e9 %zz % # é 漢 " < > [ ] ( ) | \\ ^ `'.split(
  ' ',
);
const HEADERS = ['Accept', 'accept', 'User-Agent', 'X-A', 'x-a', 'x-a-B', 'Host', 'a b', 'Authorization'];
const VALUES = ['', '', 'x', '*/*', 'shop.example'];

const many = <T>(pick: Pick, most: number, one: () => T): T[] => Array.from({ length: pick(most + 1) }, one);

interface Probe {
  readonly get: { readonly port: string | number; readonly path: string };
  readonly container: Container;
}

export const probeRequests: Mechanism<Probe> = {
  name: 'probe-requests',
  program: 'kubelet',
  cases: 3_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const httpHeaders = many(pick, 3, () => ({ name: oneOf(pick, HEADERS), value: oneOf(pick, VALUES) }));
    // Avoids a host in the path and spaces in the query, which nobody writes on purpose.
    const [folder = '', ...query] = many(pick, 6, () => oneOf(pick, [...PATHS, ' ']))
      .join('')
      .split('?');
    const path = [folder.replace(/^\/+/, ''), ...query.map((part) => part.replaceAll(' ', ''))].join('?');
    const scheme = oneOf(pick, [undefined, 'HTTP', 'HTTPS']);
    const host = oneOf(pick, [undefined, undefined, '', '10.9.8.7', '::1']);
    const get = { port: oneOf(pick, [80, 'web', 8080]), path: `/${path}`, httpHeaders, scheme, host };
    return { get, container: { name: 'c', image: 'i', ports: [{ name: 'web', containerPort: 81 }] } };
  },
  answer({ get, container }) {
    const { scheme, host, port, path, headers } = httpRequest(get, container, '10.0.0.5', 1, 'probe');
    const sent: Record<string, string[]> = {};
    for (const [name, value] of headers) (sent[name] ??= []).push(value);
    const { 'User-Agent': agent = [''], ...others } = sent;
    const place = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    return `${scheme} ${place} ${path} ${JSON.stringify(agent[0])} ${sortedJson(others)}`;
  },
};

const WORDS = ['$(A)', '$(B)', '$(C)', '$$(A)', '$', '$$', '(A)', '$(A', '$A', '$(', '$()', 'x', ' ', '$$$(B)', ')'];

export const probeCommands: Mechanism<Container> = {
  name: 'probe-commands',
  program: 'kubelet',
  cases: 3_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const variable = () => ({ name: oneOf(pick, ['A', 'B', 'C']), value: oneOf(pick, ['', 'one', '$(A)', '$$']) });
    const from = () => ({ name: oneOf(pick, ['A', 'B']), valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } });
    const env = many(pick, 4, () => (pick(4) === 0 ? from() : variable()));
    const command = Array.from({ length: 1 + pick(2) }, () => many(pick, 4, () => oneOf(pick, WORDS)).join(''));
    return { name: 'c', image: 'i', env, command };
  },
  answer: ({ command = [], ...container }) => sortedJson(expandedCommand(command, container)),
};
