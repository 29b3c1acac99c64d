/** Generates requests from a seed. Strings hold one byte per character. Pure. */
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { Header } from './http-message.js';
import { CREDENTIALS, hasPassword, SITES, type Site } from './sites.js';

export interface Request {
  readonly method: string;
  readonly target: string;
  readonly version: string;
  readonly headers: readonly Header[];
  /** As sent, including the framing of chunks. */
  readonly body: string;
}

/** Correlates what a backend received with the request that was sent. */
export const ID_HEADER = 'x-case';

export function serializeRequest({ method, target, version, headers, body }: Request, id: string): string {
  const lines = [...headers, [ID_HEADER, id]].map(([name, value]) => `${name}: ${value}`);
  return [`${method} ${target} ${version}`, ...lines, '', body].join('\r\n');
}

/** A request depends only on the seed and its index. Most have few unusual parts, so that one does not mask another. */
export function generateRequest(seed: number, index: number): Request {
  const random = new SeededRandom(seed, `request ${index}`);
  const site = random.pick(SITES);
  const name = site.host.replace('*', random.pick(['a', 'a', 'b-c', 'd_e', 'a.b'])) || 'unknown.test';
  const target = generatePath(random, site) + (random.chance(0.25) ? random.pick(QUERIES) : '');
  const hosts = random.chance(0.15) ? random.pick(HOST_SPELLINGS)(name) : [name];
  const { method, headers, body } = generateBody(random, site.host === 'body.test' ? 0.8 : 0.1);
  return {
    method,
    target: random.chance(0.05) ? random.pick(AUTHORITIES)(name) + target : target,
    version: random.chance(0.03) ? 'HTTP/1.0' : 'HTTP/1.1',
    headers: [
      ...hosts.map((host): Header => ['Host', host]),
      ...(random.chance(hasPassword(site) ? 0.6 : 0.03) ? random.pick(AUTHORIZATIONS) : []),
      ...(random.chance(0.25) ? random.pick(EXTRA_HEADERS) : []),
      ...headers,
    ],
    body,
  };
}

const percent = (byte: number): string => `%${byte.toString(16).padStart(2, '0')}`;
const UTF8 = Buffer.from('é').toString('latin1');

const SEPARATORS = [
  ['//', '///', '/./', '/x/../', '/x/y/../../', '/../', '/x//../', '//../', '/.../', '/x/..//'],
  ['%2f', '%2F', '/%2f', '/%2e/', '/x/%2e%2e/', '/x/.%2E/', '/x%2f..%2f', '/x/..%2f', '/x%2fy/../'],
  ['%252f', '/x/%252e%252e/', '/%25%32%65/', '%c0%af'],
  ['\\', '%5c', '/x\\..\\', '/x/..%5c', '/\\'],
  [';/', ';a=b/', '/;/', '/;a/', '/x/..;/', '/.;/', '%3b/', '/x/..%3b/'],
  ['#/', '/#/../', '%23/', '/%23/../', '%3f/', '/%3f/../', '/?/../'],
];
const SUFFIXES = [
  ['/', '//', '/.', '/..', '/../', '/../page', '/%2e%2e/page', '//../page', '/a%2f..%2f..%2fpage', '/../public'],
  [
    ';',
    ';a=b',
    '%3b',
    '#',
    '#a',
    '%23',
    '%3f',
    '%3Fa=b',
    '\\',
    '.',
    's',
    '.json',
    '%20',
    '%09',
    '%0a',
    '%0d%0a',
    '%00',
  ],
];
const CHARACTERS = [
  ...'%+&=:@*$"\'<>[]{}|^`~ \t\x01\x7f\xff'.split(''),
  '%2',
  '%zz',
  '%u0061',
  '%25',
  '%2b',
  '%26',
  UTF8,
  '%C3%A9',
];

const insertAt = (random: SeededRandom, path: string, text: string): string => {
  const at = 1 + Math.floor(random.next() * path.length);
  return path.slice(0, at) + text + path.slice(at);
};

/** Replaces one of the matches, if there is any. */
function replaceOne(random: SeededRandom, path: string, pattern: RegExp, replace: (match: string) => string): string {
  const matches = [...path.matchAll(pattern)];
  if (matches.length === 0) return path;
  const { 0: match, index } = random.pick(matches);
  return path.slice(0, index) + replace(match) + path.slice(index + match.length);
}

function respellSeparator(random: SeededRandom, path: string): string {
  const changed = replaceOne(random, path, /\//g, () => random.pick(random.pick(SEPARATORS)));
  return changed.startsWith('/') || random.chance(0.1) ? changed : `/${changed}`;
}

const MUTATIONS: readonly ((random: SeededRandom, path: string) => string)[] = [
  respellSeparator,
  respellSeparator,
  respellSeparator,
  (random, path) => path + random.pick(random.pick(SUFFIXES)),
  (random, path) => path + random.pick(random.pick(SUFFIXES)),
  (random, path) => replaceOne(random, path, /(?!^)./g, (one) => percent(one.charCodeAt(0))),
  (random, path) => replaceOne(random, path, /[a-z]/g, (one) => `%25${percent(one.charCodeAt(0)).slice(1)}`),
  (_, path) => path.replaceAll(/[^/]/g, (one) => percent(one.charCodeAt(0)).toUpperCase()),
  (random, path) => replaceOne(random, path, /[a-z]/g, (one) => one.toUpperCase()),
  (random, path) => (random.chance(0.5) ? path.toUpperCase() : path.toLowerCase()),
  (random, path) => insertAt(random, path, percent(Math.floor(random.next() * 256))),
  (random, path) => insertAt(random, path, random.pick(CHARACTERS)),
];

function generatePath(random: SeededRandom, site: Site): string {
  let path = random.pick(site.examples);
  if (random.chance(0.1)) {
    // Start under another rule of the same host, then traverse out of it.
    const other = random.pick(random.pick(SITES.filter(({ host }) => host === site.host)).examples).replace(/\/$/, '');
    const up = random.pick(['/..', '/%2e%2e', '%2f..', '/..;', '\\..']);
    path = other + up.repeat(other.split('/').length - 1) + path;
  }
  for (let left = random.pick([0, 0, 1, 1, 1, 1, 2, 2, 3]); left > 0; left--)
    path = random.pick(MUTATIONS)(random, path);
  return random.chance(0.005) ? `${path}/${'p'.repeat(random.pick([4_000, 9_000]))}` : path;
}

const QUERIES = [
  '?',
  '?a=1',
  '?a=1&b=%20+c',
  '?next=/admin/../x',
  '?a=%zz',
  '?a=1?b=2',
  '?a=1#b',
  `?q=caf${UTF8}`,
  '?a=/',
];

const HOST_SPELLINGS: readonly ((host: string) => readonly string[])[] = [
  ...[
    ':80',
    ':8080',
    ':',
    ':x',
    ':80:80',
    '.',
    '.:80',
    '..',
    ' ',
    '\t',
    '/',
    ',other.test',
    ' other.test',
    '@other.test',
  ].map((suffix) => (host: string) => [host + suffix]),
  ...['.', 'user@', 'other.test,', 'x.'].map((prefix) => (host: string) => [prefix + host]),
  (host) => [host.toUpperCase()],
  (host) => [`${host.toUpperCase()}.:443`],
  (host) => [host.replace('.', '%2e')],
  (host) => [host, host],
  (host) => [host, 'other.test'],
  (host) => ['other.test', host],
  () => ['[::1]:80'],
  () => [''],
  () => [],
];

const AUTHORITIES: readonly ((host: string) => string)[] = [
  (host) => `http://${host}`,
  (host) => `http://${host}`,
  (host) => `https://${host}`,
  (host) => `HTTP://${host.toUpperCase()}`,
  (host) => `http://${host}:80`,
  (host) => `http://${host}.`,
  (host) => `http://user@${host}`,
  () => 'http://other.test',
  () => 'http://closed.test',
];

const basic = (text: string): Header => ['Authorization', `Basic ${Buffer.from(text).toString('base64')}`];
const VALID: Header = ['Authorization', `Basic ${CREDENTIALS}`];

const AUTHORIZATIONS: readonly (readonly Header[])[] = [
  ...Array.from({ length: 13 }, () => [VALID]),
  ...['ann:wrong', 'ann:', 'ann', 'ANN:secret', 'bob:secret', ':', 'ann:secret ', 'ann:secret:'].map((text) => [
    basic(text),
  ]),
  [['authorization', `basic ${CREDENTIALS}`]],
  [['Authorization', `Bearer ${CREDENTIALS}`]],
  [['Authorization', 'Basic !']],
  [['Proxy-Authorization', `Basic ${CREDENTIALS}`]],
  [basic('ann:wrong'), VALID],
];

const filler = (count: number, bytes: number): Header[] =>
  Array.from({ length: count }, (_, i) => [`X-Filler-${i}`, 'f'.repeat(bytes)]);

const EXTRA_HEADERS: readonly (readonly Header[])[] = [
  ...Object.entries({
    'X-Forwarded-For': '192.0.2.7',
    'X-Real-IP': '192.0.2.7',
    Forwarded: 'for=192.0.2.7;proto=https',
    'X-Forwarded-Host': 'other.test',
    'X-Forwarded-Proto': 'https',
    'X-Forwarded-Scheme': 'https',
    'X-Forwarded-Port': '443',
    'X-Scheme': 'https',
    'X-Original-Forwarded-For': '192.0.2.7',
    'X-Request-ID': 'given-1',
    Proxy: 'http://other.test',
    X_Forwarded_For: '192.0.2.7',
    Api_Key: 'k',
    'X.Dotted': 'v',
    'X-Spaced ': 'v',
    'X-Empty': '',
    'X-Bytes': `caf${UTF8}\xff`,
    'X-Control': 'a\x01b',
    'X-Folded': 'a\r\n b',
    'X-Bare': 'a\nX-Second: b',
    [`X-${'n'.repeat(200)}`]: 'v',
    [`X-${'n'.repeat(300)}`]: 'v',
    Connection: 'close, X-Forwarded-For',
    'Keep-Alive': 'timeout=5',
    TE: 'trailers',
  }).map((header) => [header]),
  [
    ['Cookie', 'a=1'],
    ['Cookie', 'b=2'],
  ],
  [
    ['Origin', 'https://other.test'],
    ['Access-Control-Request-Method', 'GET'],
  ],
  [
    ['Connection', 'Upgrade'],
    ['Upgrade', 'websocket'],
    ['Sec-WebSocket-Key', Buffer.alloc(16).toString('base64')],
  ],
  [
    ['Connection', 'Upgrade, HTTP2-Settings'],
    ['Upgrade', 'h2c'],
    ['HTTP2-Settings', 'AAMAAABk'],
  ],
  filler(1, 8_000),
  filler(3, 7_000),
  filler(4, 7_500),
  filler(1, 9_000),
  filler(6, 7_000),
  filler(12, 7_000),
  filler(90, 10),
  filler(150, 10),
  filler(500, 10),
];

const BODY_SIZES = [0, 1, 1_023, 1_024, 1_025, 5_000, 40_000, 65_536, 65_537, 100_000];
const CHUNKED: Header = ['Transfer-Encoding', 'chunked'];

function generateBody(random: SeededRandom, probability: number): Pick<Request, 'method' | 'headers' | 'body'> {
  if (!random.chance(probability)) {
    const method = random.chance(0.1)
      ? random.pick(['HEAD', 'OPTIONS', 'DELETE', 'POST', 'PROPFIND', 'TRACE', 'get'])
      : 'GET';
    return { method, headers: [], body: '' };
  }
  const method = random.pick(['POST', 'POST', 'PUT', 'GET']);
  const content = 'b'.repeat(random.pick(BODY_SIZES));
  const length: Header = ['Content-Length', String(content.length)];
  const chunks = content.match(new RegExp(`.{1,${random.pick([700, 16_000, 200_000])}}`, 'g')) ?? [];
  const chunked = (extension = '', trailer = '') =>
    `${chunks.map((one) => `${one.length.toString(16)}${extension}\r\n${one}\r\n`).join('')}0\r\n${trailer}\r\n`;
  const usual: [Header[], string][] = [
    [[length], content],
    [[CHUNKED], chunked()],
  ];
  const unusual: [Header[], string][] = [
    [[length, ['Expect', '100-continue']], content],
    [[length, length], content],
    [[length, ['Content-Length', '7']], content],
    [[['Content-Length', `+${content.length}`]], content],
    [[['Content-Length', `00${content.length}`]], content],
    [[CHUNKED], chunked(';a=b')],
    [[CHUNKED], chunked('', 'X-Trailer: v\r\n')],
    [[CHUNKED, ['Content-Length', '1']], chunked()],
    [[['Transfer-Encoding', 'Chunked']], chunked()],
    [[['Transfer-Encoding', 'gzip, chunked']], chunked()],
  ];
  const [headers, body] = random.pick(random.chance(0.75) ? usual : unusual);
  return { method, headers, body };
}
