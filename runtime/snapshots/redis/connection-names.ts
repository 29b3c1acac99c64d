/** What connections of hosts and gateways are called in Redis' list of its clients. Every release has named them, so the list says of all processes which versions they are. */
import { type Release, UNSAID_FORMAT } from '../../../schemas/release.js';
import { hostOf } from '../../shards/host-leases.js';

export interface StoreUser {
  readonly role: 'host' | 'gateway';
  readonly name: string;
  /** Absent where it says none. */
  readonly version?: string | undefined;
  /** The newest that it knows. */
  readonly format: number;
}

export const connectionName = (
  cluster: string,
  use: 'reads' | 'writes',
  incarnation: string,
  { version, format }: Release,
): string => `troupe-${cluster}-${use}-${incarnation}@${version}/${format}`;

/** The processes of a cluster in an answer to CLIENT LIST, hosts first. Only hosts write. */
export function storeUsersIn(list: string, cluster: string, database: string): readonly StoreUser[] {
  const line = new RegExp(
    ` name=troupe-${cluster}-(reads|writes)-([^\\s@]+)(?:@(\\S+)/(\\d+))? .* db=${database} `,
    'g',
  );
  const links = [...list.matchAll(line)];
  const writers = new Set(links.flatMap(([, use, incarnation]) => (use === 'writes' ? incarnation : [])));
  const users = links.map(([, , incarnation = '', version, format = UNSAID_FORMAT]): StoreUser => {
    const own = { version, format: Number(format) };
    return writers.has(incarnation)
      ? { role: 'host', name: hostOf(incarnation), ...own }
      : { role: 'gateway', name: incarnation, ...own };
  });
  const order = ({ role, name, format }: StoreUser) => `${role === 'host' ? 0 : 1} ${name} ${format}`;
  return [...new Map(users.map((user) => [order(user), user]))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, user]) => user);
}
