/** `troupe upgrade status`: lists the version of each host and gateway. */
import { release } from '../../../schemas/release.js';
import { commandLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../output/table.js';
import { type StoreOptions, storeAccess, withFormat } from '../../../fleet/store/store-access.js';
import { stdout } from '../../../server/process/terminal.js';

export async function upgradeStatus(options: StoreOptions): Promise<void> {
  const access = storeAccess(options);
  const [format, users] = await withFormat(
    access,
    async (store) => [await store.inUse(), await store.clients()] as const,
  );
  const rows = users.map(({ role, name, version = '<unsaid>', format }) => [role, name, version, String(format)]);
  const next =
    format < release.format
      ? ` You can roll back until \`${commandLine('upgrade', ['finish'])}\` switches to format ${release.format}.`
      : '';
  const table = columnsOf([['PROCESS', 'NAME', 'VERSION', 'KNOWS FORMAT'], ...rows]);
  stdout.write(`${table.join('\n')}\n\nCluster ${access.cluster} uses storage format ${format}.${next}\n`);
}
