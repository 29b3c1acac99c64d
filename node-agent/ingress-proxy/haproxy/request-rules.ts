/**
 * Generates a frontend's route lookup: a map lookup for hosts whose rules match only by path, and a sequence of
 * conditions for the others.
 */
import type { VirtualHost, HostPattern, ProxyRule } from '../../../networking/proxy/routing-table.js';
import { DICE, drawnBy, type Split } from './drawn-backends.js';
import { ruleConditions } from './rule-conditions.js';
import { REFUSE_UNDECIDED } from './pattern-conditions.js';

/**
 * The routing result that a map stores for a rule: its backend, and the status and port of an HTTPS redirect, if any.
 */
export interface RuleRoute {
  readonly backend: string;
  readonly toHttps?: string | undefined;
  /** Set if one of several backends is picked by weight. */
  readonly split?: Split | undefined;
  readonly flags?: readonly RuleFlag[];
}

/** Properties of a rule that the frontend acts on, and their letters in the maps. */
const FLAGS = { ingress: 'i', hsts: 's', mixedGuards: 'g' } as const;
export type RuleFlag = keyof typeof FLAGS;

export const hasFlag = (flag: RuleFlag): string => `{ var(txn.hit),field(4,|) -m sub ${FLAGS[flag]} }`;

export interface RequestRules {
  readonly lines: readonly string[];
  readonly maps: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/**
 * Every line costs time on every request, so optional lines are emitted only if some host needs them. `isHostUsed` is
 * true if other lines read `txn.host`.
 */
export function requestRules(
  listener: string,
  hosts: readonly VirtualHost[],
  isHostUsed: boolean,
  routeOf: (rule: ProxyRule | undefined, host: VirtualHost) => RuleRoute | undefined,
): RequestRules {
  const file = (name: string) => `${listener}.${name}.map`;
  const [names, oneLabel, any, paths, drawn] = Array.from({ length: 5 }, () => new Map<string, string>());
  const chain: string[] = [];
  for (const host of [...hosts].sort((a, b) => b.name.length - a.name.length)) {
    const key = hostKey(host);
    const suffix = host.name.slice(1);
    if (host.name.startsWith('*')) setIfAbsent(host.labels === 'any' ? any! : oneLabel!, suffix, key);
    else if (host.name) setIfAbsent(names!, host.name, key);
    const ways = [...host.rules, undefined].flatMap((rule) => {
      const way = routeOf(rule, host);
      const id = rule?.id ?? key;
      for (const [numbers, backend] of way?.split ? drawnBy(way.split) : [])
        setIfAbsent(drawn!, `${id}:${numbers}`, backend);
      return way ? [{ rule, hit: hitText(id, way) }] : [];
    });
    if (host.rules.every(matchesPathOnly))
      for (const { rule, hit } of ways) {
        const { kind, value } = rule?.path ?? { kind: 'prefix', value: '/' };
        setIfAbsent(paths!, `${key}${kind === 'exact' ? `${value}${END}` : withTrailingSlash(value)}`, hit);
      }
    else
      for (const { rule, hit } of ways)
        chain.push(
          `http-request set-var(txn.hit) str('${hit}') if !{ var(txn.hit) -m found } { var(txn.host) -m str -- ${key} } ${rule ? ruleConditions(rule) : ''} # ${rule?.id ?? ''}`,
        );
  }
  return {
    lines: [
      ...(isHostUsed || chain.length > 0 || oneLabel!.size + any!.size > 0
        ? [...hostLines(file), pathLine('var(txn.host)', file('path'))]
        : [
            pathLine(`${REQUESTED_HOST},map_str(${file('host')},-)`, file('path')),
            `${pathLine('str(-)', file('path'))} ${notFound('hit')} !{ req.hdr(host) -m found }`,
          ]),
      ...chain,
      ...(chain.length > 0 ? [REFUSE_UNDECIDED] : []),
      ...(drawn!.size > 0 ? drawLines(file('drawn')) : []),
    ],
    maps: new Map([
      [file('host'), names!],
      [file('one'), oneLabel!],
      [file('any'), any!],
      [file('path'), paths!],
      [file('drawn'), drawn!],
    ]),
  };
}

/** The first entry wins, as with rules that are tried in order. */
function setIfAbsent(map: Map<string, string>, key: string, value: string): void {
  if (!map.has(key)) map.set(key, value);
}

/** The value of `txn.host` for the host's requests. */
export const hostKey = ({ name, labels }: HostPattern): string => (labels === 'any' ? `*${name}` : name || '-');

/** The requested host, without the port and a trailing dot. */
export const REQUESTED_HOST = 'req.fhdr(host),host_only,lower,rtrim(.)';

/** The trailing slash keeps `/foo` from matching `/foobar/`. */
const withTrailingSlash = (path: string): string => (path.endsWith('/') ? path : `${path}/`);

const hitText = (id: string, { backend, split, toHttps = '-', flags = [] }: RuleRoute): string =>
  [id, split ? DRAWN : backend, toHttps, flags.map((flag) => FLAGS[flag]).join('') || '-'].join('|');

const matchesPathOnly = ({ path, method, headers, query, cookies }: ProxyRule): boolean =>
  path.kind !== 'regex' && !path.ignoresCase && !method && !headers?.length && !query?.length && !cookies?.length;

const notFound = (name: string): string => `if !{ var(txn.${name}) -m found }`;

function hostLines(file: (name: string) => string): string[] {
  return [
    `http-request set-var(txn.name) ${REQUESTED_HOST}`,
    `http-request set-var(txn.host) var(txn.name),map_str(${file('host')})`,
    `http-request set-var(txn.host) var(txn.name),regsub('^[^.]+',''),map_str(${file('one')}) ${notFound('host')}`,
    `http-request set-var(txn.host) var(txn.name),map_end(${file('any')}) ${notFound('host')}`,
    `http-request set-var(txn.host) str(-) ${notFound('host')}`,
  ];
}

/**
 * The longest key wins. An exact path's key ends in `/?`, which matches only the whole path, since no path contains
 * `?`.
 */
const pathLine = (host: string, file: string): string =>
  `http-request set-var(txn.hit) ${host},concat(,txn.path,${END}),map_beg(${file})`;

const END = '/?';

/** Replaces the backend of a rule with weighted backends. */
const DRAWN = '*';

const drawLines = (file: string): string[] => [
  `http-request set-var(txn.dice) ${DICE} if { var(txn.hit),field(2,|) -m str ${DRAWN} }`,
  `http-request set-var(txn.drawn) var(txn.hit),field(1,|),concat(:,txn.dice),map_beg(${file}) if { var(txn.dice) -m found }`,
];

/** The last lines of a frontend. If no rule matched, they select nothing and the default backend responds. */
export const useBackendLines = (maps: RequestRules['maps']): string[] => [
  ...([...maps].some(([file, { size }]) => file.endsWith('.drawn.map') && size > 0)
    ? ['use_backend %[var(txn.drawn)] if { var(txn.drawn) -m found }']
    : []),
  'use_backend %[var(txn.hit),field(2,|)]',
];
