/** `troupe machines`: lists, replaces and removes machines, and creates join tokens. */
import { CONTROL_PLANE_NODES_MAX } from '../../../schemas/fleet/machines.js';
import { commandLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { describeLoss } from '../../../fleet/health/describe-health.js';
import { assertMayLose, isAlreadyLost, type GuardOptions } from '../../../fleet/maintenance/loss-guard.js';
import { readMachineSummaries } from '../../../fleet/maintenance/machine-summaries.js';
import { columnsOf } from '../../../server/process/table.js';
import { joinArgumentsOf } from '../../../fleet/settings/plugin-change.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { FleetRecords } from '../../../fleet/state/fleet-records.js';
import { createJoinToken, type TokenOptions, tokenContextOf } from '../../../fleet/join/join-tokens.js';
import { availabilityWarning } from '../../../fleet/install/shared-addresses.js';
import { setNonVotingLeaving, waitUntilDrained } from '../../../fleet/maintenance/drain-non-voting.js';
import { type AbandonOptions, confirmAbandon } from '../../../fleet/maintenance/local-claims.js';
import { replaceReplicas } from '../../../fleet/maintenance/evict-pods.js';
import { nodesOf } from '../../../schemas/fleet/machine-record.js';
import { findRemoveBlocker, findReplaceBlocker } from '../../../fleet/maintenance/quorum-rules.js';
import {
  assertOwnCluster,
  type MachinesOptions,
  getMachine,
  withCluster,
} from '../../../fleet/state/cluster-access.js';
import { readControlPlane } from '../../../fleet/maintenance/control-plane-members.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

export async function listMachines(options: MachinesOptions): Promise<void> {
  const rows = await withCluster(options, (_, client) => readMachineSummaries(client, options));
  if (options.output === 'json') return stdout.json(rows);
  const hasSites = rows.some(({ site }) => site !== undefined);
  const hasLoss = rows.filter(({ role }) => role === 'control').length > 1;
  const withOptional = (cells: string[], site = '<none>', loss = 'unknown'): string[] => [
    ...cells,
    ...(hasSites ? [site] : []),
    ...(hasLoss ? [loss] : []),
  ];
  const lines = columnsOf([
    withOptional(['NAME', 'ROLE', 'ADDRESS', 'NODE', 'VERSION', 'SINCE'], 'SITE', 'LOSS'),
    ...rows.map(({ name, role, address, node, version, isOutdated, since, site, loss }) =>
      withOptional([name, role, address, isOutdated ? `${node},Outdated` : node, version, since], site, loss?.verdict),
    ),
  ]);
  stdout.lines(lines);
  // An unknown verdict of a worker has the same cause as those of the control-plane nodes.
  for (const { name, role, loss } of rows)
    if (role === 'control' ? hasLoss && loss && loss.verdict !== 'safe' : loss?.verdict === 'unsafe')
      stderr.line(describeLoss(name, loss!));
}

export async function printJoinToken(
  options: MachinesOptions &
    Pick<TokenOptions, 'hours' | 'uses' | 'site' | 'public'> & {
      readonly control: boolean;
      readonly nonVoting?: boolean;
    },
): Promise<void> {
  if (options.control && options.site !== undefined)
    throw new Error('a control-plane node cannot belong to a site: omit --site or --control');
  if (options.nonVoting && options.site !== undefined)
    throw new Error('a control-plane node cannot belong to a site: omit --site or --non-voting');
  const isControl = options.control && !options.nonVoting;
  const wanted = { ...options, isControl, isNonVoting: options.nonVoting };
  await assertOwnCluster(options);
  stdout.line(await withCluster(options, (records) => createJoinCommand(records, options, wanted)));
  const warning = isControl && availabilityWarning(new FleetDirectory(options.fleet).read(), CONTROL_PLANE_NODES_MAX);
  if (warning) stderr.line(`Warning: ${warning}.`);
}

function createJoinCommand(records: FleetRecords, options: MachinesOptions, wanted: TokenOptions): Promise<string> {
  const directory = new FleetDirectory(options.fleet);
  const [context, more] = [tokenContextOf(directory, records), joinArgumentsOf(directory.readSettings().flags)];
  return createJoinToken(wanted, context, Date.now()).then((token) => commandLine('join', [token, ...more]));
}

/** Prints a join command. Nothing changes until the new machine runs it. */
export async function replaceMachine(
  name: string,
  options: GuardOptions & Pick<TokenOptions, 'public'> & AbandonOptions,
): Promise<void> {
  await assertOwnCluster(options);
  const line = await withCluster(options, async (records, client) => {
    const machine = await getMachine(name, records);
    const { address, nonVoting, site } = machine;
    const reason =
      address === undefined ? undefined : findReplaceBlocker(name, await readControlPlane(records, options));
    if (reason !== undefined) throw new Error(reason);
    if (!(await isAlreadyLost(machine, options))) await assertMayLose(name, client, options);
    if (!(await confirmAbandon(machine, client, options))) return undefined;
    return createJoinCommand(records, options, {
      isControl: address !== undefined,
      isNonVoting: nonVoting !== undefined,
      uses: 1,
      hours: 1,
      replaces: name,
      site,
      public: options.public,
    });
  });
  if (line === undefined) return;
  stdout.write(
    `Shut down ${name} if it is still running. Then run this on the replacement machine within an hour:\n\n  ${line}\n\nThe join removes ${name} from the cluster. The new machine may use the same name.\n`,
  );
}

/** Revokes the machine's credentials. Its pods are replaced on other nodes. */
export async function removeMachine(name: string, options: GuardOptions & AbandonOptions): Promise<void> {
  const removed = await withCluster(options, async (records, client) => {
    const machine = await getMachine(name, records);
    const { address, nonVoting } = machine;
    const reason =
      address === undefined ? undefined : findRemoveBlocker(name, await readControlPlane(records, options));
    if (reason !== undefined) throw new Error(reason);
    if (!(await isAlreadyLost(machine, options))) await assertMayLose(name, client, options);
    if (!(await confirmAbandon(machine, client, options))) return undefined;
    const directory = new FleetDirectory(options.fleet);
    // A gateway without credentials still accepts connections, and so would stay an endpoint of the API.
    if (nonVoting && directory.exists) {
      await setNonVotingLeaving(name, true, records);
      await new Progress()
        .step(`Stopping the hosts and the gateway of ${name}`, () =>
          waitUntilDrained(name, nonVoting.address, directory),
        )
        .catch((error: Error) => stderr.line(`Warning: ${error.message}.`));
    }
    await records.deleteMachine(name, Date.now());
    // A role that manages machines need not include pods.
    await replaceReplicas(nodesOf(machine), client).catch(() => stderr.line('Its pods are replaced in a minute.'));
    return machine;
  });
  if (!removed) return;
  const isWorker = removed.address === undefined && removed.nonVoting === undefined;
  const keys = isWorker ? '' : "; a control-plane node holds the cluster's keys until then";
  stdout.line(
    `Removed ${name} from the cluster. Unless it is to rejoin, run \`${commandLine('reset')}\` there to clean it up, which deletes its volumes${keys}.`,
  );
}
