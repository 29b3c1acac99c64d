/** `troupe settings set --machine NAME`: changes one machine's node settings, which are stored in its record. */
import { hasCode } from '../../client/server-error.js';
import { EXTERNAL_ADDRESS_FLAG } from '../../schemas/addresses/external-address.js';
import { machineSecretName, nodesOf } from '../../schemas/fleet/machine-record.js';
import type { SettingFlags, SettingValues } from '../../schemas/fleet/settings.js';
import type { Node } from '../../schemas/meta/object.js';
import { addLabels, addTaints, isSameTaint, type NodeTaint } from '../../server/flags/node-registration-flags.js';
import type { ClusterClient } from '../../client/cluster-client.js';
import { Progress } from '../../server/process/progress.js';
import { withCluster, getMachine } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { assertNoProblems } from '../state/preflight.js';
import { waitForExternalAddress } from '../state/wait-for-external-address.js';
import { isNodeSetting, settingCatalog } from './setting-flags.js';
import type { ChangeOptions } from './change-settings.js';
import { checkSettings } from './check-settings.js';
import { findPluginChangeProblems, PLUGIN_FLAG } from './plugin-change.js';
import { changedFlags, pickSettings, withoutFiles } from './process-settings.js';
import { changeProblems } from './setting-changes.js';
import { SETTINGS_POLL_MS } from './settings-follower.js';
import { SECOND_WAVE_MS } from './restart-waves.js';

const conflictRetriesMax = 5;

export function changeMachineSettings(
  name: string,
  flags: readonly string[],
  apply: (before: SettingValues) => SettingValues,
  options: ChangeOptions,
): Promise<void> {
  const progress = new Progress();
  const directory = new FleetDirectory(options.fleet);
  const isLocal = directory.read().machine === name;
  const isCheckable = (flag: string) => isLocal || settingCatalog().get(flag)?.isPath === false;
  assertNoProblems(
    flags.flatMap((flag) => {
      if (!isNodeSetting(flag)) return `${flag} applies to all control-plane nodes: omit --machine`;
      return isCheckable(flag) ? [] : `${flag} names a path on ${name}: run this command there, with --kubeconfig`;
    }),
  );
  return withCluster(options, async (records, client) => {
    const machine = await getMachine(name, records);
    const before = withoutFiles(machine.settings);
    const after = apply(before);
    const changed = changedFlags(before, after);
    if (changed.length === 0) return progress.print(`${name} already has these settings.`);
    await checkSettings(pickSettings(after, isCheckable));
    const inEffect = (own: SettingValues) => withoutFiles({ ...directory.readSettings().flags, ...own.flags });
    assertNoProblems(changeProblems(inEffect(before), inEffect(after), 1));
    if (changed.includes(PLUGIN_FLAG))
      assertNoProblems(await findPluginChangeProblems(client, inEffect(after).flags, nodesOf(machine)));
    if (options.dryRun) return progress.print(`${changed.join(', ')} would change. No changes were made (--dry-run).`);
    // Update the Node first: until the record changes, a retried command still knows which labels and taints to remove.
    for (const node of nodesOf(machine)) await updateNode(client, node, before.flags, after.flags);
    const isExternal = changed.includes(EXTERNAL_ADDRESS_FLAG);
    const wasReady = isExternal && (await isNodeReady(client, nodesOf(machine)[0]!));
    const secret = machineSecretName(name);
    const stored = await records.read<typeof machine>(secret);
    const isStored =
      stored !== undefined &&
      changedFlags(before, withoutFiles(stored.value.settings)).length === 0 &&
      (await records.replace(secret, 'machine', { ...stored.value, settings: after.flags }, stored.version));
    if (!isStored) throw new Error(`the record of ${name} was modified concurrently: run the command again`);
    const hasGateway = isExternal && (machine.address ?? machine.nonVoting) !== undefined;
    progress.print(
      `Changed ${changed.join(', ')} of ${name}. Its ${hasGateway ? 'gateway and node agent restart' : 'node agent restarts'} within ${(machine.site ? SECOND_WAVE_MS : SETTINGS_POLL_MS) / 1000} s. Pods keep running.`,
    );
    // An outdated worker may ignore it.
    const external = after.flags[EXTERNAL_ADDRESS_FLAG]?.at(-1) ?? machine.publicEndpoint?.externalAddress;
    if (wasReady)
      await progress.step('Waiting for the external IP', () =>
        waitForExternalAddress(options, nodesOf(machine)[0]!, external),
      );
  });
}

async function isNodeReady(client: ClusterClient, name: string): Promise<boolean> {
  const node = await client.get<Node>(`/api/v1/nodes/${name}`).catch(() => undefined);
  return node?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
}

interface NodeFields {
  readonly metadata: { readonly resourceVersion: string };
  readonly spec?: { readonly taints?: readonly NodeTaint[] };
}

/** An agent sets taints only when it creates its Node, and never removes a label. */
async function updateNode(client: ClusterClient, name: string, before: SettingFlags, after: SettingFlags) {
  const where = `/api/v1/nodes/${name}`;
  for (let attempt = 1; ; attempt++) {
    try {
      const body = nodePatch(await client.get<NodeFields>(where), before, after);
      return void (await client.json('PATCH', where, { body, contentType: 'application/merge-patch+json' }));
    } catch (error) {
      if (hasCode(error, 404)) return;
      if (!hasCode(error, 409) || attempt === conflictRetriesMax) throw error;
    }
  }
}

/** Builds a merge patch for the difference that preserves labels and taints set by others. Pure. */
export function nodePatch({ metadata, spec }: NodeFields, before: SettingFlags, after: SettingFlags): object {
  const listOf = (flags: SettingFlags, flag: string) => flags[flag]?.join(',');
  const labelsOf = (flags: SettingFlags, list = listOf(flags, '--node-labels')) => (list ? addLabels(list) : {});
  const taintsOf = (flags: SettingFlags, list = listOf(flags, '--node-taints')) => (list ? addTaints(list) : []);
  const removed = Object.fromEntries(Object.keys(labelsOf(before)).map((key) => [key, null]));
  const patch = { metadata: { resourceVersion: metadata.resourceVersion, labels: { ...removed, ...labelsOf(after) } } };
  // Changing another setting must not restore a startup taint that a controller has removed.
  if (listOf(before, '--node-taints') === listOf(after, '--node-taints')) return patch;
  const own = [...taintsOf(before), ...taintsOf(after)];
  const others = (spec?.taints ?? []).filter((taint) => !own.some((ownTaint) => isSameTaint(ownTaint, taint)));
  return { ...patch, spec: { taints: [...others, ...taintsOf(after)] } };
}
