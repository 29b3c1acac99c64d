/** Validates the names of Container Storage Interface drivers. */
import { pushInvalid, required, tooLong } from '../../meta/field-errors.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

const LENGTH_MAX = 63;

export function checkCsiDriverName(
  errors: Errors,
  path: Path,
  name: string | undefined,
  reword = (text: string) => text,
): void {
  if (!name) return void errors.push(required(path));
  if (name.length > LENGTH_MAX) errors.push(tooLong(path, '', LENGTH_MAX));
  pushInvalid(errors, path, name, dns1123Subdomain(name.toLowerCase()).map(reword));
}
