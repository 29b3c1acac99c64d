/** Validates a user's `extra` fields for constrained impersonation. */
import { dns1123Subdomain, regexMessage } from '../../../schemas/meta/names.js';
import type { User } from '../user.js';
import { quoted } from '../../../schemas/go/quote.js';

const PATH = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
const isPath = new RegExp(`^${PATH}$`);

/** Returns why a key is not a domain-prefixed path, or undefined if it is one. */
function validateExtraKey(key: string): string | undefined {
  const invalid = (value: string, reason: string) => `extra.key: Invalid value: ${quoted(value)}: ${reason}`;
  const slash = key.indexOf('/');
  const [host, path] = [key.slice(0, slash), key.slice(slash + 1)];
  if (slash <= 0 || path === '') return invalid(key, 'must be a domain-prefixed path (such as "acme.io/foo")');
  const [reason] = dns1123Subdomain(host);
  if (reason !== undefined) return invalid(host, reason);
  return isPath.test(path) ? undefined : invalid(path, regexMessage('Invalid path', PATH));
}

/** Returns Kubernetes' message for the first invalid entry, or undefined if all are valid. */
export function validateExtra(extra: NonNullable<User['extra']>): string | undefined {
  for (const [key, values] of Object.entries(extra)) {
    if (key === '') return 'impersonating the empty string key in extra is not allowed';
    const problem = validateExtraKey(key);
    if (problem !== undefined) return `impersonating an invalid key in extra is not allowed: ${problem}`;
    if (key !== key.toLowerCase()) return `impersonating a non-lowercase key in extra is not allowed: ${quoted(key)}`;
    if (values.length === 0) return 'impersonating empty values in extra is not allowed';
    if (values.includes('')) return 'impersonating the empty string value in extra is not allowed';
  }
  return undefined;
}
