/**
 * Annotations of other Ingress controllers. Troupe applies none of them, so one that restricts access makes the Ingress
 * fail closed.
 */
import type { AnnotationProblem } from './ingress-settings.js';

/** Words in the names of annotations that authenticate or filter clients, or that attach arbitrary middleware. */
const ACCESS_NAME =
  /auth(?!ority)|login|(?:allow|white|deny|black|block)[-_.]?list|source-?range|cidr|(?:^|[-.])ip-|acl|access-(?!log)|middleware|plugin|polic(?:y|ies)|filter|predicate|snippet|config-(?:backend|frontend)|waf|mod-?sec|app-protect|jwt|oidc|saml|mtls|client-(?:ca|cert|crl)|verify-client|tls\.options|security-group|allow(?:ed)?[-_](?:any|users|groups|domains|idp)|secret-header/i;
/** These match the words above, but do not restrict clients. */
const HARMLESS_NAME =
  /(?:lb|load-balanc\w+|ssl|retry|referrer|content-security|feature|permissions)-polic|unauthenticated/i;
const DISABLED = /^(?:|false|off|none|disabled?|0)$/i;

/** Annotations that keep an Ingress off the public network, each with a predicate for the values that do so. */
const PRIVATE_NETWORK: readonly (readonly [RegExp, (value: string) => boolean])[] = [
  [/entry-?points$/i, (value) => !value.split(/[\s,]+/).some((name) => /^(?:web|websecure|https?)$/.test(name))],
  [/\/scheme$/, (value) => value === 'internal'],
  [/\/use-private-ip$/, () => true],
];

export function foreignAnnotationProblems(annotations: Readonly<Record<string, string>> = {}): AnnotationProblem[] {
  return Object.entries(annotations).map(([name, value]) => ({
    name,
    reason: 'belongs to another Ingress controller and is not supported',
    ...(restrictsAccess(name, value.trim()) && { closes: 'ingress' }),
  }));
}

function restrictsAccess(name: string, value: string): boolean {
  if (DISABLED.test(value)) return false;
  if (PRIVATE_NETWORK.some(([pattern, isPrivate]) => pattern.test(name) && isPrivate(value))) return true;
  return ACCESS_NAME.test(name) && !HARMLESS_NAME.test(name);
}
