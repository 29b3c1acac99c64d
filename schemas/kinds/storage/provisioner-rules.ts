/** Validation shared by StorageClasses and VolumeAttributesClasses: a driver name and opaque parameters. */
import { invalid, pushInvalid, required, tooLong } from '../../meta/field-errors.js';
import { qualifiedName } from '../../meta/names.js';
import type { Errors } from '../pod/pod-field-rules.js';

const PARAMETERS_MAX = 512;
const PARAMETERS_BYTES_MAX = 256 * 1024;

export function checkProvisioner(errors: Errors, field: string, name: string | undefined): void {
  if (!name) errors.push(required(field));
  else pushInvalid(errors, field, name.toLowerCase(), qualifiedName(name.toLowerCase()));
}

export function checkParameters(errors: Errors, parameters: Readonly<Record<string, string>> = {}): void {
  const entries = Object.entries(parameters);
  if (entries.length > PARAMETERS_MAX) return void errors.push(tooLong('parameters', '', PARAMETERS_MAX));
  let bytesTotal = 0;
  for (const [key, value] of entries) {
    if (key === '') errors.push(invalid('parameters', key, 'field can not be empty.'));
    bytesTotal += Buffer.byteLength(key) + Buffer.byteLength(value);
  }
  if (bytesTotal > PARAMETERS_BYTES_MAX) errors.push(tooLong('parameters', '', PARAMETERS_BYTES_MAX));
}
