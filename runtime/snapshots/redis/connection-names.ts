/**
 * The names of hosts' and gateways' connections in Redis' client list. Every release names its connections, so the list
 * shows all processes, with the versions of those that report one.
 */
import { recordedFormatOf } from '../../../migrations/readers/schemas/first-format.js';
import type { Release } from '../../../schemas/release.js';
import { hostOf } from '../incarnation.js';

export interface StoreClient {
  readonly role: 'host' | 'gateway';
  readonly name: string;
  /** Absent if the process does not report its version. */
  readonly version?: string | undefined;
  /** The newest data format that the process supports. */
  readonly format: number;
}

export const connectionName = (
  cluster: string,
  use: 'reads' | 'writes',
  incarnation: string,
  { version, format }: Release,
): string => `troupe-${cluster}-${use}-${incarnation}@${version}/${format}`;

/**
 * Parses a cluster's processes from the output of CLIENT LIST, hosts first. A process with a write connection is a
 * host.
 */
export function parseStoreClients(list: string, cluster: string, database: string): readonly StoreClient[] {
  const line = new RegExp(
    ` name=troupe-${cluster}-(reads|writes)-([^\\s@]+)(?:@(\\S+)/(\\d+))? .* db=${database} `,
    'g',
  );
  const links = [...list.matchAll(line)];
  const writers = new Set(links.flatMap(([, use, incarnation]) => (use === 'writes' ? incarnation : [])));
  const users = links.map(([, , incarnation = '', version, format]): StoreClient => {
    const own = { version, format: recordedFormatOf(format) };
    return writers.has(incarnation)
      ? { role: 'host', name: hostOf(incarnation), ...own }
      : { role: 'gateway', name: incarnation, ...own };
  });
  const order = ({ role, name, format }: StoreClient) => `${role === 'host' ? 0 : 1} ${name} ${format}`;
  return [...new Map(users.map((user) => [order(user), user]))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, user]) => user);
}
