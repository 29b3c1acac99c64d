/** Says what an election that has no result is waiting for, and what ends the wait. Pure. */
import { commandLine } from '../../server/process/command-line.js';
import { isPrimaryOutdated } from './choose-primary.js';
import type { Election } from './view.js';

export function describeElectionWait(election: Election, members: readonly string[]): string {
  const voted = members.filter((name) => name in election.answers);
  const missing = members.filter((name) => !voted.includes(name));
  const recover = `run \`${commandLine('store', ['recover'])}\`, which compares the copies that respond`;
  if (missing.length === 0) return `no copy of the store is known to have every acknowledged write: ${recover}`;
  const waits = `the election of a Redis primary is waiting for ${missing.join(' and ')}`;
  const fix = `Start ${missing.join(' or ')} if it is off, or ${recover}`;
  if (voted.length < 2) return `${waits}, whose Redis or failover manager is not running. ${fix}`;
  if (isPrimaryOutdated(election))
    return `${waits}, because the disk of ${election.deposed}, the last primary, has lost writes. ${fix}`;
  return `${waits}, because after a restart of Redis, ${voted.join(' and ')} cannot prove that they have every acknowledged write. ${fix}`;
}
