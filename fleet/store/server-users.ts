/** Gives an added Redis server the cluster's users, exactly as the home server has them. */
import type { RedisLink } from '../../runtime/snapshots/redis/redis-link.js';

/** Each user's ACL rules, which contain only hashes of passwords. */
type Users = ReadonlyMap<string, readonly string[]>;

const COPY_ROUNDS_MAX = 3;

async function readUsers(link: RedisLink): Promise<Users> {
  const lines = ((await link.call('ACL', 'LIST')) as string[]).map((line) => line.split(' '));
  return new Map(lines.map(([, name = '', ...rules]) => [name, rules]));
}

const isOpen = (users: Users): boolean => ['on', 'nopass'].every((rule) => users.get('default')?.includes(rule));

/** Redis versions list the same rules in different orders, and 7.0 omits a default flag. */
const normalize = (rules: readonly string[] = []): string =>
  rules
    .filter((rule) => rule !== 'sanitize-payload')
    .sort()
    .join(' ');

function findDifferent(home: Users, added: Users, cluster: string): string[] {
  return [...new Set([...home.keys(), ...added.keys()])].filter(
    (name) =>
      name.startsWith(`${cluster}.`) &&
      !SERVER_USERS.has(name) &&
      normalize(home.get(name)) !== normalize(added.get(name)),
  );
}

/** They belong to the server, although they have the prefix of the default cluster name. */
const SERVER_USERS = new Set(['troupe.admin', 'troupe.replica']);

export async function hasSameUsers(home: RedisLink, added: RedisLink, cluster: string): Promise<boolean> {
  return findDifferent(await readUsers(home), await readUsers(added), cluster).length === 0;
}

/** Throws one line if the server is open to anyone while the home server is not, or cannot save its users. */
export async function copyUsers(home: RedisLink, added: RedisLink, cluster: string): Promise<void> {
  // Compared again, because this copy may have overwritten a concurrent one that read newer users.
  for (let round = 0; round < COPY_ROUNDS_MAX && (await copyDifferent(home, added, cluster)); round++);
}

/** Returns whether anything differed. */
async function copyDifferent(home: RedisLink, added: RedisLink, cluster: string): Promise<boolean> {
  const [wanted, found] = [await readUsers(home), await readUsers(added)];
  if (isOpen(found) && !isOpen(wanted))
    throw new Error(
      `${added.where} accepts clients without a password, but the home server does not: give it a copy of the home server's users.acl`,
    );
  const different = findDifferent(wanted, found, cluster);
  if (different.length === 0) return false;
  const save = (): Promise<unknown> =>
    added.call('ACL', 'SAVE').catch(() => {
      throw new Error(
        `${added.where} cannot save users: set \`aclfile\` to a file in a directory that Redis may write`,
      );
    });
  await save(); // Fails before anything is changed.
  for (const name of different) {
    const rules = wanted.get(name);
    await (rules ? added.call('ACL', 'SETUSER', name, 'reset', ...rules) : added.call('ACL', 'DELUSER', name));
  }
  await save();
  return true;
}
