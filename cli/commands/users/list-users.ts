/** `troupe user list`: lists users with their groups and certificate expiry. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { columnsOf } from '../../output/table.js';
import { readUsers } from './user-records.js';
import { userCommand } from './user-command.js';
import { stdout } from '../../../server/process/terminal.js';

export async function listUsers(options: ConnectOptions & { readonly output?: string }): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const users = [...(await readUsers(client)).values()]
      .flatMap(({ name, groups, until }) => (until === undefined ? [] : [{ name, groups, until }]))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1));
    if (options.output === 'json') stdout.json(users);
    else stdout.lines(linesOf(users, Date.now(), options));
  } finally {
    client.close();
  }
}

interface Listed {
  readonly name: string;
  readonly groups: readonly string[];
  readonly until: string;
}

function linesOf(users: readonly Listed[], nowMs: number, connection: ConnectOptions): string[] {
  if (users.length === 0)
    return [`No users besides the administrator. Add one with: ${userCommand(['add', 'jane'], connection)}`];
  const rows = users.map(({ name, groups, until }) => {
    const hasEnded = Date.parse(until) <= nowMs;
    return [name, groups.join(',') || '<none>', `${until.slice(0, 10)}${hasEnded ? ' (expired)' : ''}`];
  });
  return columnsOf([['NAME', 'GROUPS', 'UNTIL'], ...rows]);
}
