/**
 * `troupe user remove`: revokes a user's certificates from the next request on, and removes the user's role bindings.
 */
import { hasCode } from '../../../client/server-error.js';
import { type RegisteredUser, registeredUserKey } from '../../../schemas/kinds/access/user-registry.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import type { ApiObject } from '../../../client/session.js';
import { clusterTimeMs, readUsers, writeUser } from './user-records.js';
import { userCommand } from './user-command.js';
import { stdout } from '../../../server/process/terminal.js';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const TRIES = 5;

interface Subject {
  readonly kind: string;
  readonly name: string;
}

interface Binding extends ApiObject {
  readonly subjects?: readonly Subject[];
}

export async function removeUser(name: string, options: ConnectOptions & { readonly force?: boolean }): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const known = (await readUsers(client)).get(registeredUserKey(name));
    if (known?.until === undefined && !options.force) throw new Error(describeUnknownUser(name, known, options));
    const nowMs = Math.max(await clusterTimeMs(client), Date.parse(known?.since ?? '') || 0);
    // Certificate times are in whole seconds. Round up, so that one issued in this second is revoked too.
    const refusedBefore = new Date((Math.floor(nowMs / 1000) + 1) * 1000).toISOString();
    await writeUser(client, { name, groups: known?.groups ?? [], refusedBefore }, nowMs);
    stdout.line(`Revoked the certificates of ${name}.`);
    for (const line of await removeBindings(client, name)) stdout.line(line);
  } finally {
    client.close();
  }
}

function describeUnknownUser(name: string, known: RegisteredUser | undefined, connection: ConnectOptions): string {
  const reason = known ? `user ${name} was already removed` : `user ${name} not found`;
  return `${reason}; ${userCommand(['list'], connection)} lists all users. To revoke a certificate that was issued another way, add --force`;
}

const isOf = (name: string) => (subject: Subject) => subject.kind === 'User' && subject.name === name;

/** Returns one line of output per binding. A binding that has other subjects is kept for them. */
async function removeBindings(client: ClusterClient, name: string): Promise<string[]> {
  const lines: string[] = [];
  for (const resource of ['rolebindings', 'clusterrolebindings']) {
    const items = await client.list<Binding>(`${RBAC}/${resource}`);
    for (const binding of items.filter(({ subjects = [] }) => subjects.some(isOf(name)))) {
      const { namespace, name: title } = binding.metadata;
      const bindingPath = `${RBAC}/${namespace ? `namespaces/${namespace}/` : ''}${resource}/${title}`;
      const isGone = await unbind(client, bindingPath, name);
      const where = namespace ? ` in namespace ${namespace}` : '';
      lines.push(`${resource.slice(0, -1)} ${title}${where} ${isGone ? 'deleted' : 'kept for its other subjects'}.`);
    }
  }
  return lines;
}

/** Removes the user from a binding, retrying on conflict. Returns true if the binding no longer exists. */
async function unbind(client: ClusterClient, bindingPath: string, name: string): Promise<boolean> {
  for (let i = 1; ; i++) {
    try {
      const { metadata, subjects = [] } = await client.get<Binding>(bindingPath);
      const { uid, resourceVersion } = metadata;
      const others = subjects.filter((subject) => !isOf(name)(subject));
      if (others.length === 0) await client.remove(bindingPath, { preconditions: { uid, resourceVersion } });
      else {
        const body = { metadata: { resourceVersion }, subjects: others };
        await client.json('PATCH', bindingPath, { body, contentType: 'application/merge-patch+json' });
      }
      return others.length === 0;
    } catch (error) {
      if (hasCode(error, 404)) return true;
      if (!hasCode(error, 409) || i === TRIES) throw error;
    }
  }
}
