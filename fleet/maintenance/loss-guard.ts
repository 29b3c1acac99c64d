/** Refuses to take a machine out of service unless the verdict on its loss is `safe`. */
import type { ClusterClient } from '../../client/cluster-client.js';
import { Pending, waitFor } from '../../client/wait-for.js';
import { type Clock, ForegroundClock } from '../../runtime/process/clock.js';
import type { Loss } from '../../schemas/fleet/fleet-health.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import { Progress } from '../../server/process/progress.js';
import { describeLoss } from '../health/describe-health.js';
import { judgeSurvivors } from '../health/judge-fleet.js';
import { canMeasure } from '../health/measure-fleet.js';
import { queryMemberHealth } from '../health/query-member-health.js';
import type { MachinesOptions } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { readMachineSummaries } from './machine-summaries.js';

/** A node that has just returned to service needs this long to become whole. */
const PATIENCE_MS = 15_000;
const POLL_MS = 1_000;

export interface GuardOptions extends MachinesOptions {
  /** Turns the refusal into a warning. */
  readonly allowUnsafe?: boolean;
}

interface Guard {
  /** Undefined if the cluster publishes no verdict. */
  readonly judge: () => Promise<Loss | undefined>;
  readonly allowUnsafe: boolean | undefined;
  readonly clock: Clock;
  readonly print: (line: string) => void;
}

/** Waits briefly for the verdict to become `safe`, and then throws one line with the reasons and the fix. */
export async function requireSafeLoss(name: string, { judge, allowUnsafe, clock, print }: Guard): Promise<void> {
  const timeoutMessage = (reason: string): string =>
    `cannot take ${name} out of service: ${reason}. To risk an outage of the API instead, pass --allow-unsafe`;
  let isFirst = true;
  await waitFor({ deadlineMs: PATIENCE_MS, intervalMs: POLL_MS, clock, timeoutMessage }, async () => {
    const loss = await judge();
    if (!loss || loss.verdict === 'safe') return;
    if (allowUnsafe) return print(`Warning: ${describeLoss(name, loss)}`);
    if (isFirst) print(`Waiting up to ${PATIENCE_MS / 1000} s, because ${loss.reasons[0]}.`);
    isFirst = false;
    return new Pending(`${loss.reasons.join('; ')}. Fix: ${loss.fix}`);
  });
}

function guard(name: string, { allowUnsafe }: GuardOptions, judge: Guard['judge']): Promise<void> {
  const progress = new Progress();
  const print = (line: string): void => progress.print(line);
  return requireSafeLoss(name, { judge, allowUnsafe, clock: new ForegroundClock(), print });
}

/** For a machine that will be switched off. */
export const assertMayLose = (name: string, client: ClusterClient, options: GuardOptions): Promise<void> =>
  guard(
    name,
    options,
    async () => (await readMachineSummaries(client, options)).find((row) => row.name === name)?.loss,
  );

/** For a voting node whose Troupe processes will stop, which does not affect a store server on the same machine. */
export function assertOthersSuffice(name: string, options: GuardOptions): Promise<void> {
  const directory = new FleetDirectory(options.fleet);
  return guard(name, options, async () => {
    const fleet = directory.read();
    return judgeSurvivors(name, fleet, await queryMemberHealth(fleet, directory));
  });
}

/** Whether the machine is a voting node that neither responds nor is reached by another. Giving it up costs nothing. */
export async function isAlreadyLost({ name, address }: MachineRecord, options: MachinesOptions): Promise<boolean> {
  const directory = new FleetDirectory(options.fleet);
  if (address === undefined || !canMeasure(directory)) return false;
  const records = await queryMemberHealth(directory.read(), directory);
  return !records.get(name) && [...records.values()].every((record) => !record?.routes.includes(name));
}
