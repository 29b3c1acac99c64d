/**
 * Checks whether this machine's NATS is safe to run in a NATS cluster (nats-io/nats-server#4130). An affected version
 * only causes a warning, because Debian 12 has no newer one.
 */
import { inspectDependency, isAtLeast, parseVersion } from '../../server/dependencies/inspect-dependency.js';

const FIRST_FIXED_VERSION = '2.9.17';

/** Empty if NATS fails to run, which its startup reports more clearly. */
export function natsVersion(): string {
  const state = inspectDependency('nats');
  return (state.kind === 'usable' && state.version) || '';
}

/** Returns a warning with the cause and the fix, or undefined if the version has no known problem. Pure. */
export function natsClusteringWarning(versionOutput: string): string | undefined {
  const version = parseVersion(versionOutput);
  if (version === undefined || isAtLeast(version, FIRST_FIXED_VERSION)) return undefined;
  return `Warning: nats-server ${version} can lose subscriptions of other control-plane nodes, which makes requests fail: install ${FIRST_FIXED_VERSION} or newer (included in Debian 13) and restart Troupe on this machine.`;
}
