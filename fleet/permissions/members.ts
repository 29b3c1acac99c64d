/** The members of a cluster for the purpose of NATS and Redis permissions. */
import type { BusIdentity, BusRole } from '../../bus/nats/wire-subjects.js';

/** A process with its own credentials. */
export interface Member extends BusIdentity {
  /** For an agent that runs simulated nodes, their number. They are named after the agent. */
  readonly simulated?: number;
  /** For an agent, whether its node is in a site. */
  readonly isInSite?: boolean;
}

export interface Members {
  readonly members: readonly Member[];
  readonly allowChaos: boolean;
}

/** The message is one line that includes the fix. */
export class PermissionsError extends Error {
  override readonly name = 'PermissionsError';
}

const processNames = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
const membersMax = 10_000;

/**
 * Parses a count (`3` gives host-1 to host-3) or a comma-separated list of names, in which `sim:50` is an agent with 50
 * simulated nodes. Throws PermissionsError.
 */
export function parseMembers(role: BusRole, text: string, flag: string): Member[] {
  const count = /^\d+$/.test(text) ? Number(text) : undefined;
  if (count !== undefined && count > membersMax)
    throw new PermissionsError(`${flag} ${text}: the maximum is ${membersMax}`);
  if (count !== undefined) {
    const stem = role === 'agent' ? 'node' : role;
    return Array.from({ length: count }, (_, i) => ({ role, name: `${stem}-${i + 1}` }));
  }
  const names = text.split(',').map((name) => name.trim());
  return names.filter(Boolean).map((name) => parseMember(role, name, flag));
}

function parseMember(role: BusRole, text: string, flag: string): Member {
  const [name = '', simulated, ...rest] = text.split(':');
  const isCount = simulated === undefined || (role === 'agent' && /^[1-9]\d{0,3}$/.test(simulated));
  if (!processNames.test(name) || !isCount || rest.length > 0)
    throw new PermissionsError(
      `${flag} ${JSON.stringify(text)} is not a valid name: use lowercase letters, digits, dashes and dots${role === 'agent' ? '; for simulated nodes, append their number, as in sim:50' : ''}`,
    );
  return simulated === undefined ? { role, name } : { role, name, simulated: Number(simulated) };
}

/** Unique within a cluster. Used to name the member's directory and its Redis user. */
export const memberId = ({ role, name }: BusIdentity): string => `${role === 'agent' ? 'node' : role}.${name}`;

/** An added member replaces one with the same ID. Throws PermissionsError if a member to remove does not exist. */
export function mergeMembers(
  before: readonly Member[],
  added: readonly Member[],
  removed: readonly string[],
): Member[] {
  const all = new Map([...before, ...added].map((member) => [memberId(member), member]));
  for (const id of removed) {
    if (all.delete(id)) continue;
    throw new PermissionsError(
      `--remove ${id}: no such member; the members are: ${[...all.keys()].join(', ') || 'none'}`,
    );
  }
  return [...all.values()].sort((a, b) => (memberId(a) < memberId(b) ? -1 : 1));
}
