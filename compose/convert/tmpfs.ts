/** Turns a tmpfs into an `emptyDir` in memory. */
import type { Bytes, KeyPath } from '../project.js';
import type { PlannedMount } from './planned-mount.js';
import { bytesQuantity } from './resources.js';
import type { ServiceScope } from './scope.js';

/** What an `emptyDir` is anyway. */
const IMPLIED = new Set(['', 'rw', 'ro', 'exec', 'defaults', 'mode=1777', 'mode=777', 'mode=0777']);

export const planMemory = (size: Bytes | undefined, path: KeyPath): PlannedMount => ({
  path,
  volume: { emptyDir: { medium: 'Memory', sizeLimit: bytesQuantity(size) } },
});

/** `options` are those of mount(8). */
export function planTmpfs({ notices }: ServiceScope, options: readonly string[], path: KeyPath): PlannedMount {
  let size: Bytes | undefined;
  const ignored: string[] = [];
  for (const option of options) {
    const [, amount, unit = ''] = /^size=(\d+)([kmgt]?)$/i.exec(option) ?? [];
    if (amount) size = String(Number(amount) * 1_024 ** ['', 'k', 'm', 'g', 't'].indexOf(unit.toLowerCase()));
    else if (!IMPLIED.has(option)) ignored.push(option);
  }
  if (ignored.length > 0) notices.warn('mount-option', path, ignored.join(','));
  return { ...planMemory(size, path), options: { readOnly: options.includes('ro') || undefined } };
}
