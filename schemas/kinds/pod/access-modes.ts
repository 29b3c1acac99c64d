/** The access modes of PersistentVolumes and PersistentVolumeClaims. */
import { forbidden, notSupported } from '../../meta/field-errors.js';
import type { Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';

/** In the order in which they are printed. */
const SHORT = { ReadWriteOnce: 'RWO', ReadOnlyMany: 'ROX', ReadWriteMany: 'RWX', ReadWriteOncePod: 'RWOP' };
const ACCESS_MODES: readonly string[] = Object.keys(SHORT).sort();

export function checkAccessModes(errors: Errors, path: Path, modes: readonly string[]): void {
  for (const mode of modes) if (!ACCESS_MODES.includes(mode)) errors.push(notSupported(path, mode, ACCESS_MODES));
  const isExclusive = modes.includes('ReadWriteOncePod');
  if (isExclusive && modes.some((mode) => mode !== 'ReadWriteOncePod' && ACCESS_MODES.includes(mode))) {
    errors.push(forbidden(path, 'may not use ReadWriteOncePod with other access modes'));
  }
}

/** As kubectl shows them: `RWO,RWX`. */
export function shortAccessModes(modes: readonly string[] = []): string {
  const known = Object.entries(SHORT).filter(([mode]) => modes.includes(mode));
  return known.map(([, short]) => short).join(',');
}
