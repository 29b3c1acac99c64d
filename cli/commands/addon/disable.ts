/** `troupe addon disable`. Deleting the HelmChart uninstalls the release; its account is deleted afterwards. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import { findObject } from '../../../client/find-object.js';
import type { ApiObject } from '../../../client/session.js';
import { withClient } from '../../../client/with-client.js';
import { isAddon, stateOf } from './addon-chart.js';
import { pathsOf, readChart, waitForAddon } from './addon-client.js';
import { type Addon, findAddon } from './catalogue.js';
import { stdout } from '../../../server/process/terminal.js';

interface DisableOptions extends ConnectOptions {
  readonly force?: boolean;
  readonly timeout: number;
}

/** Idempotent, so it can be repeated after an interruption. Throws one line. */
export async function disableAddon(name: string, options: DisableOptions): Promise<void> {
  const addon = findAddon(name);
  const [account, binding, helmChart] = pathsOf(addon);
  await withClient(options, async (client) => {
    const chart = await readChart(client, addon);
    const { status, message } = stateOf(addon, chart);
    if (status === 'Unmanaged') throw new Error(`cannot disable ${name}: ${message}`);
    if (chart) {
      if (!options.force && !chart.metadata.deletionTimestamp) await assertUnused(client, addon);
      await deleteOwn(client, helmChart);
      await waitForAddon(client, addon, 'Disabled', options.timeout);
    }
    for (const where of [binding, account]) await deleteOwn(client, where);
    const kept = 'Its namespace, its CRDs and all volumes are kept';
    stdout.write(chart ? `${name} is disabled. ${kept}.\n` : `${name} is not enabled.\n`);
  });
}

async function deleteOwn(client: ClusterClient, where: string): Promise<void> {
  const live = await findObject(client, where);
  if (live && isAddon(live))
    await client.json('DELETE', where, { body: { preconditions: { uid: live.metadata.uid } } });
}

async function assertUnused(client: ClusterClient, { name, dependents }: Addon): Promise<void> {
  for (const [where, isDependent] of Object.entries(dependents)) {
    const list = await findObject<{ kind: string; items: readonly ApiObject[] }>(client, where);
    const [first, ...others] = list?.items.filter(isDependent) ?? [];
    if (!list || !first) continue;
    const shown = [first.metadata.namespace, first.metadata.name].filter(Boolean).join('/');
    const users = `${list.kind.replace(/List$/, '')} ${shown}${others.length > 0 ? ` and ${others.length} more` : ''}`;
    throw new Error(`cannot disable ${name}: it is used by ${users}; delete what uses it, or add --force`);
  }
}
