/** `troupe user list`: lists users with their groups and certificate expiry. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import type { RegisteredUser } from '../../../schemas/kinds/access/user-registry.js';
import { columnsOf } from '../../../server/process/table.js';
import { keyIdOf, readTrustedCas } from './trusted-cas.js';
import { readUsers } from './user-records.js';
import { userCommand } from './user-command.js';
import { stdout } from '../../../server/process/terminal.js';

export async function listUsers(options: ConnectOptions & { readonly output?: string }): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const trusted = (await readTrustedCas(client)).map(keyIdOf);
    const users = [...(await readUsers(client)).values()]
      .flatMap((user) => listedOf(user, trusted))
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
  /** Present if the CA that issued the certificate was rotated out. */
  readonly caRotated?: true;
}

/** `trusted` has the key IDs of the CAs, or none if they are unknown. */
function listedOf({ name, groups, issuer, until }: RegisteredUser, trusted: readonly string[]): Listed[] {
  if (until === undefined) return [];
  const isRotated = issuer !== undefined && trusted.length > 0 && !trusted.includes(issuer);
  return [{ name, groups, until, ...(isRotated && { caRotated: true }) }];
}

function linesOf(users: readonly Listed[], nowMs: number, connection: ConnectOptions): string[] {
  if (users.length === 0)
    return [`No users besides the administrator. Add one with: ${userCommand(['add', 'jane'], connection)}`];
  const rows = users.map(({ name, groups, until, caRotated }) => {
    const hasEnded = Date.parse(until) <= nowMs;
    const validity = caRotated ? 'invalid since a CA rotation' : `${until.slice(0, 10)}${hasEnded ? ' (expired)' : ''}`;
    return [name, groups.join(',') || '<none>', validity];
  });
  return columnsOf([['NAME', 'GROUPS', 'UNTIL'], ...rows]);
}
