/** Parses and validates a user-written AuthenticationConfiguration (apiserver.config.k8s.io). */
import { X509Certificate } from 'node:crypto';
import { parseUrl } from '../go/url.js';
import { duplicate, invalid, required, tooMany } from '../meta/field-errors.js';
import { child, type Fields, FieldReader } from '../encoding/yaml/field-reader.js';
import { readClaimMappings, readClaimRules, readUserRules } from './read-claims.js';
import type { TokenIssuerRules } from './token-issuer.js';

const VERSIONS: readonly unknown[] = ['v1', 'v1beta1', 'v1alpha1'].map(
  (version) => `apiserver.config.k8s.io/${version}`,
);
const ISSUERS_MAX = 64;

/** The message has one line per problem. */
class AuthenticationError extends Error {
  override readonly name = 'AuthenticationError';
}

/** Whether unauthenticated requests are accepted, as user `system:anonymous`. */
export interface AnonymousRules {
  readonly isEnabled: boolean;
  /** The paths that allow anonymous requests; all paths if absent. */
  readonly paths?: readonly string[] | undefined;
}

interface AuthenticationRules {
  readonly issuers: readonly TokenIssuerRules[];
  /** Undefined if the file has no `anonymous` section. */
  readonly anonymous: AnonymousRules | undefined;
}

/**
 * `document` is parsed YAML or JSON. `own` lists the cluster's own issuers, which an external issuer must not claim to
 * be. Throws an AuthenticationError that lists all problems.
 */
export function parseAuthenticationConfiguration(document: unknown, own: readonly string[]): AuthenticationRules {
  const reader = new FieldReader();
  const fields = reader.fields(document, '', ['apiVersion', 'kind', 'jwt', 'anonymous']);
  if (!VERSIONS.includes(fields['apiVersion']) || fields['kind'] !== 'AuthenticationConfiguration')
    throw new AuthenticationError(
      'the file must have "apiVersion: apiserver.config.k8s.io/v1" and "kind: AuthenticationConfiguration"',
    );
  const anonymous = readAnonymous(reader, fields['anonymous']);
  const listed = reader.list(fields['jwt'], 'jwt');
  if (listed.length > ISSUERS_MAX) reader.reject(tooMany('jwt', listed.length, ISSUERS_MAX));
  const issuers = listed.slice(0, ISSUERS_MAX).flatMap((entry, i) => readIssuer(reader, entry, `jwt[${i}]`, own) ?? []);
  for (const name of ['url', 'discoveryUrl'] as const) {
    const urls = issuers.map((issuer) => issuer[name]);
    for (const [i, url] of urls.entries())
      if (urls.indexOf(url) < i) reader.reject(duplicate(`jwt[${i}].issuer.${name.replace('Url', 'URL')}`, url));
  }
  if (reader.problems.length > 0) throw new AuthenticationError(reader.problems.join('\n'));
  return { issuers, anonymous };
}

function readAnonymous(reader: FieldReader, value: unknown): AnonymousRules | undefined {
  if (value === undefined || value === null) return undefined;
  const { enabled, conditions } = reader.fields(value, 'anonymous', ['enabled', 'conditions']);
  const isEnabled = reader.flag(enabled, 'anonymous.enabled');
  const paths = reader.list(conditions, 'anonymous.conditions').map((entry, i) => {
    const at = `anonymous.conditions[${i}]`;
    return reader.text(reader.fields(entry, at, ['path'])['path'], `${at}.path`);
  });
  if (!isEnabled && paths.length > 0)
    reader.reject(invalid('anonymous.conditions', paths, 'enabled should be set to true when conditions are defined'));
  return { isEnabled, ...(paths.length > 0 && { paths }) };
}

function readIssuer(
  reader: FieldReader,
  value: unknown,
  path: string,
  own: readonly string[],
): TokenIssuerRules | undefined {
  const known = ['issuer', 'claimValidationRules', 'claimMappings', 'userValidationRules'];
  const fields = reader.fields(value, path, known);
  const at = child(path, 'issuer');
  const names = [
    'url',
    'discoveryURL',
    'certificateAuthority',
    'audiences',
    'audienceMatchPolicy',
    'egressSelectorType',
  ];
  const issuer = reader.fields(fields['issuer'], at, names);
  const url = readUrl(reader, issuer['url'], child(at, 'url'));
  if (own.includes(url))
    reader.reject(invalid(child(at, 'url'), url, `URL must not overlap with disallowed issuers: [${own.join(' ')}]`));
  const rules = readClaimRules(reader, fields['claimValidationRules'], child(path, 'claimValidationRules'));
  const mappings = readClaimMappings(reader, fields['claimMappings'], child(path, 'claimMappings'), rules.claimRules);
  const identity = {
    url,
    discoveryUrl: readDiscoveryUrl(reader, issuer, at, url),
    caPem: readCaPem(reader, issuer['certificateAuthority'], child(at, 'certificateAuthority')),
    audiences: readAudiences(reader, issuer, at),
  };
  const userRules = readUserRules(reader, fields['userValidationRules'], child(path, 'userValidationRules'));
  return mappings && { ...identity, ...rules, ...mappings, userRules };
}

function readUrl(reader: FieldReader, value: unknown, path: string): string {
  const text = reader.text(value, path);
  const refuse = (reason: string) => reader.reject(invalid(path, text, reason));
  const url = parseUrl(text);
  if (text === '') reader.reject(required(path));
  else if (typeof url === 'string') refuse(url);
  else {
    if (url.scheme !== 'https') refuse('URL scheme must be https');
    if (url.user !== undefined) refuse('URL must not contain a username or password');
    if (url.rawQuery) refuse('URL must not contain a query');
    if (url.fragment) refuse('URL must not contain a fragment');
  }
  return text;
}

function readDiscoveryUrl(reader: FieldReader, issuer: Fields, path: string, url: string): string {
  const usual = `${url.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const at = child(path, 'discoveryURL');
  if (!reader.text(issuer['discoveryURL'], at)) return usual;
  const discovery = readUrl(reader, issuer['discoveryURL'], at);
  if (discovery.replace(/(?<!\/)\/+$/, '') === url.replace(/(?<!\/)\/+$/, ''))
    reader.reject(invalid(at, discovery, 'discoveryURL must be different from URL'));
  return discovery;
}

function readCaPem(reader: FieldReader, value: unknown, path: string): string | undefined {
  const pem = reader.text(value, path);
  if (pem === '') return undefined;
  try {
    new X509Certificate(pem);
    return pem;
  } catch {
    reader.reject(invalid(path, '<omitted>', 'data does not contain any valid RSA or ECDSA certificates'));
    return undefined;
  }
}

function readAudiences(reader: FieldReader, issuer: Fields, path: string): readonly string[] {
  const at = child(path, 'audiences');
  const audiences = reader.texts(issuer['audiences'], at);
  const policy = reader.text(issuer['audienceMatchPolicy'], child(path, 'audienceMatchPolicy'));
  if (audiences.length === 0) reader.reject(required(at, `at least one ${at} is required`));
  for (const [i, audience] of audiences.entries()) {
    if (audience === '') reader.reject(required(`${at}[${i}]`));
    else if (audiences.indexOf(audience) < i) reader.reject(duplicate(`${at}[${i}]`, audience));
  }
  const refuse = (reason: string) => reader.reject(invalid(child(path, 'audienceMatchPolicy'), policy, reason));
  if (audiences.length > 1 && policy !== 'MatchAny')
    refuse('audienceMatchPolicy must be MatchAny for multiple audiences');
  else if (policy !== '' && policy !== 'MatchAny')
    refuse('audienceMatchPolicy must be empty or MatchAny for single audience');
  return audiences;
}
