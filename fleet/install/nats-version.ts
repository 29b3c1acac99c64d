/**
 * Checks whether this machine's NATS is safe to run in a NATS cluster (nats-io/nats-server#4130). An affected version
 * only causes a warning, because Debian 12 has no newer one.
 */
import { spawnSync } from 'node:child_process';
import { findExecutable } from '../../server/node/docker-engine.js';

const FIRST_FIXED_VERSION = '2.9.17';
const TIMEOUT_MS = 5_000;

/** The output of `nats-server --version`. Empty if it fails to run, which its startup reports more clearly. */
export function natsVersion(): string {
  const executable = findExecutable('nats-server') ?? 'nats-server';
  return spawnSync(executable, ['--version'], { encoding: 'utf8', timeout: TIMEOUT_MS }).stdout ?? '';
}

/** Returns a warning with the cause and the fix, or undefined if the version has no known problem. Pure. */
export function natsClusteringWarning(versionOutput: string): string | undefined {
  const version = /\d+\.\d+\.\d+/.exec(versionOutput)?.[0];
  if (version === undefined || version.localeCompare(FIRST_FIXED_VERSION, 'en', { numeric: true }) >= 0)
    return undefined;
  return `Warning: nats-server ${version} can lose subscriptions of other control-plane nodes, which makes requests fail: install ${FIRST_FIXED_VERSION} or newer (included in Debian 13) and restart Troupe on this machine.`;
}
