/** The annotations that give a Service further DNS names. See docs/guides/services.md. */
import { SHARED_NETWORK_PREFIX } from './stack-labels.js';

/**
 * Comma-separated names that resolve like the Service's own name for pods in its namespace: `my_db,db.internal`. Case
 * does not matter. If several Services have the same alias, it resolves to the addresses of all.
 */
export const DNS_ALIASES = 'troupe.dev/dns-aliases';

/**
 * An annotation whose key is `sharedNetworkLabel(network)` has the same format. Its names resolve for the members of
 * that network in any namespace, provided that the Service's Namespace has the label too.
 */
export const aliasesText = (names: readonly string[]): string =>
  [...new Set(names.map((name) => name.toLowerCase()))].join(',');

/** Per Service, over all its annotations. Every node holds the aliases of every Service. */
export const ALIASES_MAX = 64;
/** Leaves room for `.NAMESPACE.svc.cluster.local` within the 253 characters of a DNS name. */
const ALIAS_LENGTH_MAX = 160;
const ALIAS = /^[\w-]{1,63}(\.[\w-]{1,63})*$/;

/** Returns why a name cannot be an alias, or undefined if it can. */
export function aliasError(name: string): string | undefined {
  if (name.length > ALIAS_LENGTH_MAX) return `must be no more than ${ALIAS_LENGTH_MAX} characters`;
  if (ALIAS.test(name)) return undefined;
  return "must consist of labels of 1 to 63 letters, digits, '-' or '_', separated by '.'";
}

interface AliasAnnotation {
  readonly key: string;
  /** The same as `key` for a shared network, and otherwise undefined. */
  readonly network: string | undefined;
  /** Not validated. */
  readonly names: readonly string[];
}

export function aliasAnnotations(annotations: Readonly<Record<string, string>> = {}): AliasAnnotation[] {
  return Object.keys(annotations).flatMap((key) => {
    const network = key.startsWith(SHARED_NETWORK_PREFIX) ? key : undefined;
    if (key !== DNS_ALIASES && network === undefined) return [];
    const names = annotations[key]!.split(',').map((name) => name.trim());
    return [{ key, network, names: names.filter((name) => name !== '') }];
  });
}
