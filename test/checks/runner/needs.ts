/** What checks need from the machine. The probes change nothing. */
import { spawnSync } from 'node:child_process';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import { findHelm } from '../../../features/helm/runner/find-helm.js';
import { resolveDockerAddress } from '../../../server/node/runtimes/docker-address.js';
import { isEngineReachable } from '../../../server/node/runtimes/docker-engine.js';
import { machineSuite } from '../../../tools/debian-package.js';
import { findCompose } from '../../harness/programs/real-compose.js';
import { root } from '../../harness/source-rules.js';

const isRoot = (): boolean => process.platform === 'linux' && process.getuid?.() === 0;

const PROBES = {
  Linux: () => process.platform === 'linux',
  root: isRoot,
  Debian: () => machineSuite() !== undefined,
  /** Any engine. For root on Debian, the test runner installs one. */
  Docker: () => (isRoot() && (onPath('dockerd') || onPath('apt-get'))) || isEngineReachable(resolveDockerAddress()),
  /** For engines in the check's own namespaces. */
  dockerd: () => onPath('dockerd'),
  'Docker Compose': () => findCompose() !== undefined,
  debootstrap: () => onPath('debootstrap'),
  Go: () => onPath('go'),
  'Helm 4': async () => 'path' in (await findHelm()),
  micromamba: () => onPath('micromamba'),
  'Git history': () => spawnSync('git', ['cat-file', '-e', 'cc81587'], { cwd: root }).status === 0,
} satisfies Record<string, () => boolean | Promise<boolean>>;

export type Need = keyof typeof PROBES;

export async function findLacking(needs: readonly Need[] = []): Promise<Need[]> {
  const isMet = await Promise.all(needs.map(async (need) => PROBES[need]()));
  return needs.filter((_, index) => !isMet[index]);
}
