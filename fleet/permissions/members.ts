/** Who takes part in a cluster, as far as the rights on NATS and Redis go. */
import type { BusIdentity, BusRole } from '../../bus/nats/wire-subjects.js';

/** One process with rights of its own. */
export interface Member extends BusIdentity {
  /** An agent of simulated nodes, which are called after it: how many. */
  readonly simulated?: number;
}

export interface Members {
  readonly members: readonly Member[];
  readonly allowChaos: boolean;
}

/** One line that says what to write instead. */
export class RightsError extends Error {
  override readonly name = 'RightsError';
}

const processNames = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
const membersMax = 10_000;

/** `3` makes host-1 to host-3; otherwise names by commas, where `sim:50` is an agent of 50 simulated nodes. Throws RightsError. */
export function membersOf(role: BusRole, text: string, flag: string): Member[] {
  const count = /^\d+$/.test(text) ? Number(text) : undefined;
  if (count !== undefined && count > membersMax)
    throw new RightsError(`${flag} ${text}: a cluster has at most ${membersMax} of them`);
  if (count !== undefined) {
    const stem = role === 'agent' ? 'node' : role;
    return Array.from({ length: count }, (_, i) => ({ role, name: `${stem}-${i + 1}` }));
  }
  const names = text.split(',').map((name) => name.trim());
  return names.filter(Boolean).map((name) => memberOf(role, name, flag));
}

function memberOf(role: BusRole, text: string, flag: string): Member {
  const [name = '', simulated, ...rest] = text.split(':');
  const isCount = simulated === undefined || (role === 'agent' && /^[1-9]\d{0,3}$/.test(simulated));
  if (!processNames.test(name) || !isCount || rest.length > 0)
    throw new RightsError(
      `${flag} ${JSON.stringify(text)} is no name: use lower-case letters, digits, dashes and dots${role === 'agent' ? ', for simulated nodes with their number: sim:50' : ''}`,
    );
  return simulated === undefined ? { role, name } : { role, name, simulated: Number(simulated) };
}

/** Of one cluster: as its folder and its users in Redis are called. */
export const memberId = ({ role, name }: BusIdentity): string => `${role === 'agent' ? 'node' : role}.${name}`;

/** What is named again takes the place of what was. Throws RightsError for one to be removed that isn't there. */
export function merged(before: readonly Member[], added: readonly Member[], removed: readonly string[]): Member[] {
  const all = new Map([...before, ...added].map((member) => [memberId(member), member]));
  for (const id of removed) {
    if (all.delete(id)) continue;
    throw new RightsError(`--remove ${id}: there is no such member; there are ${[...all.keys()].join(', ') || 'none'}`);
  }
  return [...all.values()].sort((a, b) => (memberId(a) < memberId(b) ? -1 : 1));
}
