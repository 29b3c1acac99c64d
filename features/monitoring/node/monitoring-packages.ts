/** Installs Debian's monitoring packages, whose programs have the packages' names. */
import { findExecutable } from '../../../runtime/programs/find-executable.js';
import { installDebianPackages, runVisibly } from '../../../server/process/debian-install.js';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import type { Progress } from '../../../server/process/progress.js';

export const missingPackages = (names: readonly string[]): string[] => names.filter((name) => !findExecutable(name));

export const canInstallPackages = (): boolean => process.getuid?.() === 0 && onPath('apt-get');

/** Also disables their units, which would listen on all addresses after the next boot. Rejects if apt-get fails. */
export async function installMonitoringPackages(names: readonly string[], progress: Progress): Promise<void> {
  await installDebianPackages(names, progress);
  if (onPath('systemctl')) await runVisibly('systemctl', ['--quiet', 'disable', ...names]).catch(() => undefined);
}
