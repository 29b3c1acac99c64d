/**
 * On CI, installs all Debian packages for the tests at once, which is faster than unpacking each into the build
 * directory.
 */
import { spawnSync } from 'node:child_process';
import { installDebianPackages } from '../../server/process/debian-install.js';
import { enginePackages } from '../../server/node/runtimes/docker-engine.js';
import { onPath } from '../../server/dependencies/inspect-dependency.js';
import type { Progress } from '../../server/process/progress.js';

const packages = [
  ...enginePackages,
  'chromium',
  'haproxy',
  'libfaketime',
  'nats-server',
  'nginx',
  'redis-server',
  'postgresql',
  'strace',
];

/** Does nothing unless run as root on Debian. Rejects if apt-get fails. */
export async function installTestPackages(progress: Progress): Promise<void> {
  if (process.getuid?.() !== 0 || !onPath('apt-get')) return;
  const missing = packages.filter((name) => !isInstalled(name));
  if (missing.length > 0) await installDebianPackages(missing, progress);
}

function isInstalled(name: string): boolean {
  const { stdout } = spawnSync('dpkg-query', ['-W', '-f', '${db:Status-Status}', name], { encoding: 'utf8' });
  return stdout === 'installed';
}
