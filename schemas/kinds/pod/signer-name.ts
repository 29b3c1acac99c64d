/** Validates certificate signer names, such as `example.com/signer`, and the names of their trust bundles. */
import { invalid, required, tooLong } from '../../meta/field-errors.js';
import { dns1123Label, dns1123Subdomain, type NameRule } from '../../meta/names.js';
import type { Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

const DOMAIN_BYTES_MAX = 253;
/** A domain, a slash, and a path with room for a namespace, a dot and a name. */
const NAME_BYTES_MAX = DOMAIN_BYTES_MAX + 1 + 253 + 63 + 1;
const FORM = "must be a fully qualified domain and path of the form 'example.com/signer-name'";

/** Only the first bad label is reported. */
function checkLabels(errors: Errors, path: Path, part: string, rule: (label: string) => readonly string[]): void {
  for (const label of part.split('.')) {
    const messages = rule(label);
    for (const message of messages) {
      errors.push(invalid(path, part, `validating label ${JSON.stringify(label)}: ${message}`));
    }
    if (messages.length > 0) return;
  }
}

export function checkSignerName(errors: Errors, path: Path, name: string): void {
  if (!name) return void errors.push(required(path));
  const [domain = '', rest, ...more] = name.split('/');
  if (rest === undefined || more.length > 0) return void errors.push(invalid(path, name, FORM));
  if (domain.length > DOMAIN_BYTES_MAX) errors.push(tooLong(path, domain, DOMAIN_BYTES_MAX));
  checkLabels(errors, path, domain, dns1123Label);
  if (!domain.includes('.')) {
    errors.push(invalid(path, domain, 'should be a domain with at least two segments separated by dots'));
  }
  checkLabels(errors, path, rest, dns1123Subdomain);
  if (name.length > NAME_BYTES_MAX) errors.push(tooLong(path, name, NAME_BYTES_MAX));
}

/** A signer's ClusterTrustBundles are named `example.com:signer:NAME`. */
export const trustBundlePrefixOf = (signerName: string): string => `${signerName.replaceAll('/', ':')}:`;

export const trustBundleNameRule =
  (signerName: string): NameRule =>
  (name) => {
    if (!signerName)
      return name.includes(':')
        ? ['ClusterTrustBundle without signer name must not have ":" in its name']
        : dns1123Subdomain(name);
    const prefix = trustBundlePrefixOf(signerName);
    if (name.startsWith(prefix)) return dns1123Subdomain(name.slice(prefix.length));
    return [`ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`];
  };
