/** Reads a service's `x-troupe`, and points users of Traefik's labels to it. */
import { dns1123Label, dns1123Subdomain, portNumber } from '../../schemas/meta/names.js';
import { DEFAULT_ISSUER } from '../../schemas/domains/issuance.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { suggestKey } from '../load/model/suggest-key.js';
import type { KeyPath } from '../project.js';
import type { ServiceScope } from './scope.js';

export const EXTENSION = 'x-troupe';
const KEYS = ['domains', 'port', 'issuer'];
/** Each domain is an Ingress and a certificate. */
const DOMAINS_MAX = 50;
/** Leaves room for the prefixes in the names of its objects. */
const DOMAIN_LENGTH_MAX = 240;

export interface DomainSettings {
  readonly domains: readonly string[];
  /** The container's port, which speaks plain HTTP. */
  readonly port: number;
  /** A ClusterIssuer. */
  readonly issuer: string;
}

function domainError(domain: string): string | undefined {
  if (domain.startsWith('*')) return 'is a wildcard, which needs a DNS-01 issuer and your own Ingress';
  const labels = domain.split('.');
  const isName = labels.every((label) => dns1123Label(label).length === 0) && !/^\d+$/.test(labels.at(-1)!);
  if (isName && labels.length > 1 && domain.length <= DOMAIN_LENGTH_MAX) return undefined;
  return 'must be an ASCII name such as shop.example.com, without a scheme, port or path';
}

function readDomains({ notices }: ServiceScope, value: unknown, path: KeyPath): string[] | undefined {
  if (!Array.isArray(value)) return notices.refuse('invalid-value', path, 'must be a list, such as [shop.example.com]');
  if (value.length > DOMAINS_MAX) return notices.refuse('too-many', path, `${DOMAINS_MAX} domains`);
  const domains = value.flatMap((item: unknown, i) => {
    const domain = typeof item === 'string' ? item.toLowerCase().replace(/\.$/, '') : '';
    const error = domainError(domain);
    return error ? (notices.refuse('invalid-value', [...path, i], `${JSON.stringify(item)} ${error}`) ?? []) : domain;
  });
  return [...new Set(domains)];
}

/** A variable yields text. */
function parsePort(value: unknown): number | undefined {
  const port = typeof value === 'string' && /^\d{1,5}$/.test(value) ? Number(value) : value;
  return typeof port === 'number' && Number.isInteger(port) && portNumber(port).length === 0 ? port : undefined;
}

/** Returns the only TCP port of `ports` and `expose`. */
function inferPort({ service: { ports = [], expose = [] } }: ServiceScope): number | undefined {
  const all = [...ports.map(({ target, protocol }) => `${target}/${protocol}`), ...expose];
  const tcp = new Set(all.filter((port) => !/\/(udp|sctp)$/i.test(port)).map((port) => port.split('/')[0]));
  return tcp.size === 1 ? parsePort([...tcp][0]) : undefined;
}

/** The labels are not translated, because a dropped middleware could open a protected site. */
function warnOfTraefik(scope: ServiceScope): void {
  const { service, notices, at } = scope;
  const places = [
    { labels: service.labels, path: at('labels') },
    { labels: service.deploy?.labels, path: at('deploy', 'labels') },
  ];
  for (const { labels = {}, path } of places) {
    const own = Object.entries(labels).filter(([key]) => /^traefik\./i.test(key));
    if (own.length === 0 || labels['traefik.enable'] === 'false') continue;
    const valuesOf = (suffix: string) => own.filter(([key]) => key.endsWith(suffix)).map(([, value]) => value);
    const quoted = valuesOf('.rule').flatMap((rule) => rule.split(/[`"]/));
    const hosts = [...new Set(quoted.filter((word) => !domainError(word.toLowerCase())))];
    const port = valuesOf('.port')[0] ?? inferPort(scope) ?? 'PORT';
    const replacement = `write ${EXTENSION}: { domains: [${hosts.join(', ') || 'DOMAIN'}], port: ${port} }`;
    notices.warn('traefik', path, service[EXTENSION] ? `only ${EXTENSION} applies` : replacement);
  }
}

/** Returns undefined if the service has no domain, or a setting is refused. */
export function readDomainSettings(scope: ServiceScope): DomainSettings | undefined {
  const { service, mode, notices, at } = scope;
  const refuse = (reason: string, ...keys: string[]) => notices.refuse('invalid-value', at(EXTENSION, ...keys), reason);
  warnOfTraefik(scope);
  const given = service[EXTENSION];
  if (given === undefined || given === null) return undefined;
  if (!isJsonObject(given)) return refuse('must be a mapping, such as { domains: [shop.example.com], port: 8000 }');
  const unknown = Object.keys(given).filter((key) => !KEYS.includes(key));
  for (const key of unknown) refuse(`unknown key${suggestKey(key, KEYS, '') || `: use ${KEYS.join(', ')}`}`, key);
  if (unknown.length > 0) return undefined;

  const domains = readDomains(scope, given['domains'], at(EXTENSION, 'domains'));
  if (!domains?.length) return undefined;
  if (mode.mustComplete) return refuse('a service that must complete cannot have a domain');
  if (service.network_mode === 'none') return refuse('a service without a network cannot have a domain');
  const { port: written, issuer = DEFAULT_ISSUER } = given;
  if (typeof issuer !== 'string' || dns1123Subdomain(issuer).length > 0)
    return refuse('must be the name of a ClusterIssuer', 'issuer');
  const port = written === undefined ? inferPort(scope) : parsePort(written);
  if (port !== undefined) return { domains, port, issuer };
  return written === undefined
    ? refuse("add port, the container's HTTP port: ports and expose do not name exactly one")
    : refuse('must be a number between 1 and 65535', 'port');
}
