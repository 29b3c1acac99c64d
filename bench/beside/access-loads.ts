/**
 * Measures the overhead of access control on allowed requests: a user among 10,000 RBAC bindings, and writes that match
 * no webhook.
 */
import { H2Connection } from '../load/h2-connection.js';
import { post } from '../load/request.js';
import { ownRoot } from '../../test/harness/checkout.js';
import { certificateOf } from './certificate-of.js';
import { creatingOne, getting, type Opened } from './loads.js';
import type { Session } from './comparisons.js';
import { ReleasedServer } from './released-server.js';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const WEBHOOKS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
const JANE = 'jane';
const bindingsCount = 10_000;
/** One in ten is a ClusterRoleBinding. The rest are RoleBindings in the namespace that is written to. */
const everywhere = 10;
const atOnce = 64;

const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' };

function bindingOf(user: string, index: number): readonly [path: string, object: object] {
  const isEverywhere = index % everywhere === 0 && user !== JANE;
  const kind = isEverywhere ? 'ClusterRoleBinding' : 'RoleBinding';
  const subjects = [{ apiGroup: roleRef.apiGroup, kind: 'User', name: user }];
  const object = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind,
    metadata: { name: `b${index}` },
    roleRef,
    subjects,
  };
  return [`${RBAC}/${isEverywhere ? 'clusterrolebindings' : 'namespaces/default/rolebindings'}`, object];
}

async function bindAll(connection: H2Connection): Promise<void> {
  let next = 0;
  const some = async () => {
    while (next < bindingsCount) {
      const index = next++;
      await post(connection, ...bindingOf(index === bindingsCount / 2 ? JANE : `user-${index}`, index));
    }
  };
  await Promise.all(Array.from({ length: atOnce }, some));
}

interface Founded {
  readonly folder: string;
  /** Jane's client certificate. */
  readonly cert: string;
  readonly key: string;
}

/**
 * Prepared data directories, by build. Creating the bindings takes longer than the measurement, so every server of a
 * build starts from a copy.
 */
const founded = new Map<string, Promise<Founded>>();

async function found(root: string): Promise<Founded> {
  const server = await ReleasedServer.start(root);
  await asAdministrator(server, bindAll);
  const folder = await server.keep();
  const { certificatePem: cert, keyPem: key } = await certificateOf(JANE, folder);
  return { folder, cert, key };
}

async function amongBindings(root: string): Promise<Opened> {
  const founding = founded.get(root) ?? found(root);
  founded.set(root, founding);
  const { folder, cert, key } = await founding;
  const server = await ReleasedServer.start(root, { founded: folder });
  return { server, target: { ...server.target, cert, key } };
}

/**
 * Registers a webhook that nothing serves and that must never be called. Only the current build gets it, so a
 * comparison with the same commit shows the cost of the webhook alone.
 */
async function besideWebhook(root: string): Promise<Opened> {
  const server = await ReleasedServer.start(root);
  const opened = { server, target: server.target };
  if (root !== ownRoot) return opened;
  const rules = [{ operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }];
  const clientConfig = { url: 'https://127.0.0.1:9/' };
  const webhook = { name: 'bench.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'] };
  await asAdministrator(server, (connection) =>
    post(connection, WEBHOOKS, {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'bench' },
      webhooks: [{ ...webhook, rules, clientConfig }],
    }),
  );
  return opened;
}

async function asAdministrator(
  { target }: ReleasedServer,
  act: (connection: H2Connection) => Promise<unknown>,
): Promise<void> {
  const connection = await H2Connection.open(target);
  await act(connection);
  connection.close();
}

async function warmCreates(root: string, name: string, open: (root: string) => Promise<Opened>): Promise<Session> {
  const creates = await creatingOne(root, 'configmap', { name, open });
  await creates.warmUp();
  return creates;
}

export async function asUser(root: string): Promise<Session> {
  // Warm-up takes most of a round, so both servers of a build warm up concurrently.
  const [creates, gets] = await Promise.all([
    warmCreates(root, 'create by a user', amongBindings),
    getting(root, { name: 'get by a user', open: amongBindings }),
  ]);
  return {
    measure: async () => ({ ...(await creates.measure()), ...(await gets.measure()) }),
    end: async () => void (await Promise.all([creates.end(), gets.end()])),
  };
}

export const withWebhook = (root: string): Promise<Session> =>
  warmCreates(root, 'create beside a webhook', besideWebhook);
