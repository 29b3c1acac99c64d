/** The answer to "which machine may I lose?", which commands, problems and the dashboard share. */
import type { MachineSummary } from './machine-summary.js';

/** `unknown` must be treated like `unsafe`. */
export type LossVerdict = 'safe' | 'unsafe' | 'unknown';

/** Whether the API keeps accepting writes, and keeps all acknowledged ones, if one machine is switched off now. */
export interface Loss {
  readonly verdict: LossVerdict;
  /** Empty if the verdict is `safe`. */
  readonly reasons: readonly string[];
  readonly fix?: string | undefined;
}

/** Something that does not work. */
export interface Fault {
  /** Absent for an added store server. */
  readonly machine?: string | undefined;
  /** A process name, or `machine`, `disk`, `clock`, `network` or `store/NAME`. */
  readonly part: string;
  readonly message: string;
  readonly fix: string;
  /** It is expected to end by itself. */
  readonly isCatchingUp?: boolean | undefined;
}

export interface FleetHealth {
  readonly faults: readonly Fault[];
  /** By the name of each voting node. */
  readonly voters: Readonly<Record<string, Loss>>;
  /** The name of an added store server by each IP address that it needs. Absent if the servers are not known. */
  readonly storeAddresses?: Readonly<Record<string, string>> | undefined;
}

export const SAFE: Loss = { verdict: 'safe', reasons: [] };

export const unknownLoss = (reason: string): Loss => ({
  verdict: 'unknown',
  reasons: [reason],
  fix: 'run `troupe status` on a control-plane node',
});

export const storeServerLoss = (server: string): Loss => ({
  verdict: 'unsafe',
  reasons: [`it runs the store server ${server}, or that server's only replica`],
  fix: 'move its types to another server with `troupe store move`, then run `troupe store remove`',
});

/** Makes a reason of a machine's verdict readable without that machine's name beside it. */
export const aboutMachine = (name: string, reason: string): string =>
  reason.startsWith('it ') ? `${name} ${reason.slice('it '.length)}` : reason;

/** The verdict for any machine of the cluster. Only a store server makes the API depend on one that does not vote. */
export function lossOf(health: FleetHealth, machine: Pick<MachineSummary, 'name' | 'address' | 'role'>): Loss {
  const { voters, storeAddresses } = health;
  if (machine.role === 'control')
    return Object.hasOwn(voters, machine.name) ? voters[machine.name]! : unknownLoss('it has not been checked yet');
  if (!storeAddresses) return unknownLoss('the list of store servers cannot be read');
  const server = storeAddresses[machine.address];
  return server === undefined ? SAFE : storeServerLoss(server);
}
