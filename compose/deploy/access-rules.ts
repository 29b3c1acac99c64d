/** Finds the annotations of an Ingress that may restrict who reaches it. Pure. */
import { isForeignAnnotation, NGINX_PREFIX } from '../../schemas/messages/ingress-feeds.js';

export type Annotations = Readonly<Record<string, string>>;

/** Address lists, authentication, rate limits, firewalls, and snippets, which can contain any of these. */
const NGINX_ACCESS_NAME =
  /^(?:allow|white|deny|black|block)-?list|^auth|^satisfy$|^enable-global-auth$|^limit-|modsecurity|owasp|snippet$/;

/** Troupe cannot tell what the annotations of another controller do, so all of them count. */
function mayRestrictAccess(name: string): boolean {
  if (!name.startsWith(NGINX_PREFIX)) return isForeignAnnotation(name);
  return NGINX_ACCESS_NAME.test(name.slice(NGINX_PREFIX.length));
}

/** The entries are sorted, so that equal rules have the same JSON. */
export function accessRulesIn(annotations: Annotations = {}): Annotations {
  const names = Object.keys(annotations).filter(mayRestrictAccess);
  return Object.fromEntries(names.toSorted().map((name) => [name, annotations[name]!]));
}

export const countRules = (rules: Annotations): number => Object.keys(rules).length;

export const areSameRules = (a: Annotations, b: Annotations): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Whether `rules` have each of `required`, with the same value. */
export const includesRules = (rules: Annotations, required: Annotations): boolean =>
  Object.entries(required).every(([name, value]) => rules[name] === value);

/** These make exceptions to other rules, or turn them off. */
const NGINX_EXCEPTION_NAME = /^(?:satisfy|limit-(?:allow|white)list|enable-global-auth|auth-tls-verify-client)$/;

/** The name of an annotation in `rules` that `required` lack, and that could weaken them if both were combined. */
export function findWeakeningRule(rules: Annotations, required: Annotations): string | undefined {
  const overridesOlderName = (name: string): boolean => name.replace('allowlist', 'whitelist') in required;
  const isException = (name: string): boolean =>
    name.startsWith(NGINX_PREFIX) && NGINX_EXCEPTION_NAME.test(name.slice(NGINX_PREFIX.length));
  return Object.keys(rules).find((name) => !(name in required) && (isException(name) || overridesOlderName(name)));
}
