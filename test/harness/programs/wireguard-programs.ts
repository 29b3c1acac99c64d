import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import { installDebianPackages } from '../../../server/process/debian-install.js';
import type { Progress } from '../../../server/process/progress.js';

const PACKAGES = { wg: 'wireguard-tools', 'wireguard-go': 'wireguard-go' };

/** Installs WireGuard on this machine, whose programs the lab's machines share. */
export async function ensureWireguard(progress: Progress): Promise<void> {
  const missing = Object.entries(PACKAGES).flatMap(([program, name]) => (onPath(program) ? [] : [name]));
  if (missing.length > 0) await installDebianPackages(missing, progress);
}
