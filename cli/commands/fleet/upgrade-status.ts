/** `troupe upgrade status`: lists the version of each host and gateway, or of the API and each node. */
import { ClusterClient } from '../../../client/cluster-client.js';
import { findCluster } from '../../../client/find-cluster.js';
import type { Node } from '../../../schemas/meta/object.js';
import { release, troupeVersionIn } from '../../../schemas/release.js';
import { commandLine } from '../../../server/process/command-line.js';
import { prepareConnectionErrors } from '../../cluster/prepare-errors.js';
import { columnsOf } from '../../../server/process/table.js';
import { type StoreOptions, storeAccess, withFormat } from '../../../fleet/store/store-access.js';
import { stdout } from '../../../server/process/terminal.js';

export async function upgradeStatus(options: StoreOptions & { readonly data?: string }): Promise<void> {
  const hasStore = (options.store ?? findCluster(options, ['fleet'])?.fleet) !== undefined;
  await (hasStore ? listStoreClients(options) : listApiVersions(options.data));
}

const shownVersionOf = (gitVersion?: string): string => troupeVersionIn(gitVersion) ?? '<unknown>';

/** For `troupe up`, and for a cluster on other machines. */
async function listApiVersions(data: string | undefined): Promise<void> {
  await prepareConnectionErrors({ data });
  const client = await ClusterClient.connect({ data });
  const [{ gitVersion }, items] = await Promise.all([
    client.get<{ gitVersion: string }>('/version'),
    client.list<Node>('/api/v1/nodes'),
  ]).finally(() => client.close());
  const rows = items.map(({ metadata, status }) => [
    'node',
    metadata.name,
    shownVersionOf(status?.nodeInfo?.kubeletVersion),
  ]);
  const table = columnsOf([
    ['PROCESS', 'NAME', 'VERSION'],
    ['API', client.server, shownVersionOf(gitVersion)],
    ...rows,
  ]);
  stdout.lines([...table, '', `This command has version ${release.version}.`]);
}

async function listStoreClients(options: StoreOptions): Promise<void> {
  const access = storeAccess(options);
  const [format, users] = await withFormat(
    access,
    async (store) => [await store.inUse(), await store.clients()] as const,
  );
  const rows = users.map(({ role, name, version = '<unsaid>', format }) => [role, name, version, String(format)]);
  const next =
    format < release.format
      ? ` You can roll back until \`${commandLine('upgrade', ['finish'])}\` switches to format ${release.format}: install the older version, and on each machine of a fleet run its \`${commandLine('upgrade')}\`.`
      : '';
  const table = columnsOf([['PROCESS', 'NAME', 'VERSION', 'KNOWS FORMAT'], ...rows]);
  stdout.write(`${table.join('\n')}\n\nCluster ${access.cluster} uses storage format ${format}.${next}\n`);
}
