/** Installs the packages of a plan, and leaves none of the distribution's servers running or enabled. */
import { existsSync } from 'node:fs';
import { configureDebianPackages, runVisibly } from '../process/debian-install.js';
import type { Progress } from '../process/progress.js';
import { DEPENDENCIES, type PackageTool } from './dependency-table.js';
import { findPackageManager } from './package-manager.js';

const UNIT_DIRECTORIES = ['/usr/lib/systemd/system', '/lib/systemd/system'];
/** By package, where the names differ. */
const UNIT_NAMES: Readonly<Record<string, string>> = { 'etcd-server': 'etcd', 'containerd.io': 'containerd' };

const hasUnit = (unit: string): boolean => UNIT_DIRECTORIES.some((one) => existsSync(`${one}/${unit}`));

/** Requires root. Rejects if the package manager fails, whose output goes to stderr. */
export async function installPackages(packages: readonly string[], progress: Progress): Promise<void> {
  const manager = findPackageManager();
  if (packages.length === 0 || !manager) return;
  const units = unusedUnitsOf(packages, manager.tool)
    // Docker may be using a containerd that is only upgraded.
    .filter((unit) => unit !== 'containerd.service' || !hasUnit(unit));
  try {
    await manager.install(packages, progress);
  } finally {
    // Also after a failure, because the next attempt does not install the same packages again.
    await disableUnits(units.filter(hasUnit));
  }
}

/** Completes what a killed `installPackages` has left. A later plan may not list these packages again. Idempotent. */
export async function finishInterruptedInstall(packages: readonly string[], progress: Progress): Promise<void> {
  const manager = packages.length > 0 && findPackageManager();
  if (!manager) return;
  if (manager.tool === 'apt-get') await configureDebianPackages(progress);
  await disableUnits(
    unusedUnitsOf(packages, manager.tool).filter((unit) => unit !== 'containerd.service' && hasUnit(unit)),
  );
}

function unusedUnitsOf(packages: readonly string[], tool: PackageTool): readonly string[] {
  const servers = Object.values(DEPENDENCIES).filter(({ hasUnusedService }) => hasUnusedService);
  return packages
    .filter((name) => servers.some((server) => server.packages[tool].includes(name)))
    .map((name) => `${UNIT_NAMES[name] ?? name}.service`);
}

/** They would start next to Troupe's own servers at the next boot. systemctl also works in a disk image. */
async function disableUnits(units: readonly string[]): Promise<void> {
  if (units.length === 0 || !existsSync('/bin/systemctl')) return;
  await runVisibly('systemctl', ['disable', ...(existsSync('/run/systemd/system') ? ['--now'] : []), ...units]);
}
