/** Parses the argument NAMESPACE/CLAIM. Throws one line. */
import { dns1123Subdomain } from '../../../../schemas/meta/names.js';

export function parseClaim(text: string): { namespace: string; name: string } {
  const parts = text.split('/');
  if (parts.length !== 2 || parts.some((part) => dns1123Subdomain(part).length > 0))
    throw new Error(`invalid claim "${text}": use NAMESPACE/CLAIM, such as shop/data`);
  return { namespace: parts[0]!, name: parts[1]! };
}
