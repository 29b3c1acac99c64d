/** `troupe machines`: lists, replaces and removes machines, and creates join tokens. */
import { summarizeMachine } from '../../../schemas/fleet/machine-listing.js';
import type { MachineList, MachineSummary } from '../../../schemas/fleet/machine-summary.js';
import type { Node } from '../../../schemas/meta/object.js';
import { CONTROL_PLANE_NODES_MAX } from '../../../schemas/fleet/machines.js';
import { commandLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { columnsOf } from '../../output/table.js';
import { joinArgumentsOf } from '../../../fleet/settings/plugin-change.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { FleetRecords } from '../../../fleet/state/fleet-records.js';
import { createJoinToken, type TokenOptions, tokenContextOf } from '../../../fleet/join/join-tokens.js';
import { availabilityWarning } from '../../../fleet/install/shared-addresses.js';
import { setNonVotingLeaving, waitUntilDrained } from '../../../fleet/maintenance/drain-non-voting.js';
import { type AbandonOptions, confirmAbandon } from '../../../fleet/maintenance/local-claims.js';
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
  const rows = await withCluster(options, readMachines);
  if (options.output === 'json') return stdout.json(rows);
  const head = ['NAME', 'ROLE', 'ADDRESS', 'NODE', 'VERSION', 'SINCE'];
  const hasSites = rows.some(({ site }) => site !== undefined);
  const withSite = (cells: string[], site = '<none>') => (hasSites ? [...cells, site] : cells);
  const lines = columnsOf([
    withSite(head, 'SITE'),
    ...rows.map((row) => withSite([row.name, row.role, row.address, row.node, row.version, row.since], row.site)),
  ]);
  stdout.lines(lines);
}

/** Older servers lack the path, and older roles allow only the Secrets that hold the records. */
async function readMachines(records: FleetRecords, client: ClusterClient): Promise<readonly MachineSummary[]> {
  try {
    return (await client.get<MachineList>('/troupe/v1/machines')).machines;
  } catch (error) {
    if (!(error instanceof ServerError && [403, 404].includes(error.status.code ?? 0))) throw error;
    const { value: machines } = await records.machines();
    const { items } = await client.get<{ items: readonly Node[] }>('/api/v1/nodes');
    const nodes = new Map(items.map((node) => [node.metadata.name, node]));
    return machines.map((machine) => summarizeMachine(machine, (name) => nodes.get(name)));
  }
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
  options: MachinesOptions & Pick<TokenOptions, 'public'> & AbandonOptions,
): Promise<void> {
  await assertOwnCluster(options);
  const line = await withCluster(options, async (records, client) => {
    const machine = await getMachine(name, records);
    const { address, nonVoting, site } = machine;
    const reason =
      address === undefined ? undefined : findReplaceBlocker(name, await readControlPlane(records, options));
    if (reason !== undefined) throw new Error(reason);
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
export async function removeMachine(name: string, options: MachinesOptions & AbandonOptions): Promise<void> {
  const isRemoved = await withCluster(options, async (records, client) => {
    const machine = await getMachine(name, records);
    const { address, nonVoting } = machine;
    const reason =
      address === undefined ? undefined : findRemoveBlocker(name, await readControlPlane(records, options));
    if (reason !== undefined) throw new Error(reason);
    if (!(await confirmAbandon(machine, client, options))) return false;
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
    return true;
  });
  if (!isRemoved) return;
  stdout.line(
    `Removed ${name} from the cluster. Run \`${commandLine('reset')}\` there to clean it up, which deletes its volumes; a control-plane node holds the cluster's keys until then.`,
  );
}
