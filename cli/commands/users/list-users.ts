/** `troupe user list`: lists users with their groups and certificate expiry. */
import { X509Certificate } from 'node:crypto';
import { ClusterClient, type ConnectOptions, ServerError } from '../../../client/cluster-client.js';
import type { RegisteredUser } from '../../../schemas/kinds/access/user-registry.js';
import { columnsOf } from '../../output/table.js';
import { readUsers } from './user-records.js';
import { userCommand } from './user-command.js';
import { stdout } from '../../../server/process/terminal.js';

const TRUSTED_CAS = '/api/v1/namespaces/kube-system/configmaps/kube-root-ca.crt';

export async function listUsers(options: ConnectOptions & { readonly output?: string }): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const trustedSinceMs = await readTrustedSinceMs(client);
    const users = [...(await readUsers(client)).values()]
      .flatMap((user) => listedOf(user, trustedSinceMs))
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

/** No certificate that is older than all trusted CAs is valid. */
async function readTrustedSinceMs(client: ClusterClient): Promise<number> {
  const published = await client.get<{ data?: Record<string, string> }>(TRUSTED_CAS).catch((error: unknown) => {
    if (!(error instanceof ServerError)) throw error;
  });
  const pems = published?.data?.['ca.crt']?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return pems ? Math.min(...pems.map((pem) => Date.parse(new X509Certificate(pem).validFrom))) : 0;
}

export function listedOf({ name, groups, since = '', until }: RegisteredUser, trustedSinceMs: number): Listed[] {
  if (until === undefined) return [];
  return [{ name, groups, until, ...(Date.parse(since) < trustedSinceMs && { caRotated: true }) }];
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
