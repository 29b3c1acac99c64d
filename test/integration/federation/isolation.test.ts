/** A hub of hosts and two gateways, on a NATS server with each role's permissions. Tests hold the members' keys. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import ava, { type ExecutionContext } from 'ava';
import { NoResponderError } from '../../../bus/bus.js';
import { createPeerBus } from '../../../bus/peer/peer-bus.js';
import {
  askSubject,
  memberAskSubject,
  memberDisplacedSubject,
  memberUpSubject,
  nodeUpSubject,
} from '../../../bus/subjects.js';
import { newUserKey } from '../../../bus/user-keys.js';
import { createToken } from '../../../cli/commands/federation/token.js';
import { MemberAgent } from '../../../features/federation/member-agent/member-agent.js';
import {
  connectToHub,
  fetchHubCa,
  requestMembership,
} from '../../../features/federation/member-agent/transport/hub-client.js';
import { runSession } from '../../../features/federation/member-agent/transport/run-agent.js';
import { serveProxy } from '../../../features/federation/member-agent/transport/serve-proxy.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import {
  AGENT_NAMESPACE,
  type HubConnection,
  type Membership,
  recordIn,
} from '../../../schemas/federation/membership.js';
import { parseJoinToken } from '../../../schemas/fleet/join-token.js';
import { RoleProcess, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { waitFor } from '../../harness/deadlines.js';
import type { NatsServer } from '../../harness/cluster/nats-server.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import { AclStage } from '../access/acl-stage.js';
import { anAsk, connectBus } from '../bus/nats-stage.js';
import { ModelledMember } from '../../harness/stage/modelled-member.js';

const why = whyNoCluster();
const test = (why ? (title: string) => ava.skip(`${title} (${why})`, () => {}) : ava.serial) as typeof ava.serial;
const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger };
const API = '/apis/multicluster.x-k8s.io/v1alpha1/namespaces';

let tearDown = async () => {};
let nats: NatsServer;
let gateways: { readonly kubeconfig: string; readonly place: string; readonly api: RawApi; process: RoleProcess }[];
let firstHost: RoleProcess;
let startHost: (name: string) => Promise<RoleProcess>;

ava.before(async () => {
  if (why) return;
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-federation-'));
  const stage = new AclStage({ teardown: (fn) => (tearDown = fn) });
  stage.ends(() => rmSync(data, { recursive: true, force: true }));
  stage.make({ cluster: 'hub', hosts: '2', gateways: '2' });
  nats = await stage.nats();
  const redis = await stage.redis();
  const start = (role: 'host' | 'gateway', name: string, ...more: string[]) => {
    const keys = path.join(stage.out, 'hub', `${role}.${name}`);
    const bus = ['--bus', nats.url, '--bus-nkey-file', `${keys}/bus.nkey`];
    const store = [
      '--store',
      `redis://hub.${role}.${name}@127.0.0.1:${redis.port}`,
      '--store-password-file',
      `${keys}/store.password`,
    ];
    const started = new RoleProcess(role, path.join(data, name), [
      '--cluster',
      'hub',
      '--name',
      name,
      ...bus,
      ...store,
      ...more,
    ]);
    stage.ends(() => started.stop('SIGKILL'));
    return started;
  };
  startHost = async (name) => {
    const host = start('host', name);
    await host.prints(/ ready after/);
    return host;
  };
  firstHost = await startHost('host-1');
  gateways = await Promise.all(
    ['gateway-1', 'gateway-2'].map(async (name) => {
      const gateway = start('gateway', name, '--api', '127.0.0.1:0');
      const [, place] = await gateway.prints(/API +https:\/\/(\S+)[^]*kubeconfig +\S+/);
      const kubeconfig = path.join(gateway.dataDirectory, 'admin.kubeconfig');
      return { kubeconfig, place: place!, api: rawApi(kubeconfig), process: gateway };
    }),
  );
});
ava.after.always(() => tearDown());

const routeTo = (gateway: number) => ({ place: gateways[gateway]!.place, proxy: undefined });
const newToken = async (name?: string, replace?: boolean) =>
  parseJoinToken((await createToken({ kubeconfig: gateways[0]!.kubeconfig, name, replace, hours: 1 })).token);

async function join(name: string, token = newToken(name), gateway = 0): Promise<Membership> {
  const { id, secret, authority, places } = await token;
  const [caPem, { seed, publicKey }] = [await fetchHubCa(routeTo(gateway), authority), newUserKey()];
  await requestMembership(routeTo(gateway), caPem, { id, secret, name, publicKey });
  return { name, seed, caPem, places, isBuiltIn: false };
}

async function connect(t: ExecutionContext, membership: Membership, gateway = 0) {
  const { bus, connection } = createPeerBus('agent', ports, () => {});
  const { socket, head } = await connectToHub(routeTo(gateway), membership);
  t.teardown(() => bus.close());
  return { bus, closed: connection.run(socket, head) };
}

async function putWork(member: string, data: object, name = 'key', gateway = 1): Promise<void> {
  const manifests = [{ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'default' }, data }];
  const work = {
    apiVersion: 'multicluster.x-k8s.io/v1alpha1',
    kind: 'Work',
    metadata: { name },
    spec: { workload: { manifests } },
  };
  const { status, body } = await gateways[gateway]!.api(
    'POST',
    `${API}/troupe-member-${member}/works`,
    JSON.stringify(work),
  );
  if (status !== 201 && status !== 409) throw new Error(body.message);
}

test("a member's credentials can neither read another member's Works nor speak for it", async (t) => {
  const [eu, us] = [await join('eu'), await join('us')];
  await t.throwsAsync(connect(t, { ...eu, name: 'us' }), { message: /has another key/ });
  const identity = { role: 'agent', name: 'eu' } as const;
  await t.throwsAsync(
    connectBus(nats.url, { cluster: 'hub', identity, credentials: { kind: 'nkey', seed: eu.seed } }),
    { message: /rejected the credentials/ },
  );

  const { bus } = await connect(t, eu);
  const received: unknown[] = [];
  bus.subscribe('down.>', (message) => received.push(message));
  bus.serve(memberAskSubject('us'), async ({ message }) => received.push(message));
  const api = new ModelledMember();
  api.put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });
  const agent = new MemberAgent({ ...ports, name: 'us', api, bus: (await connect(t, us)).bus });
  t.teardown(() => agent.stop());
  agent.start();
  // Larger than any NATS message.
  const value = 'private1'.repeat(150_000);
  await putWork('us', { value });
  const statusOfWork = async () => (await gateways[0]!.api('GET', `${API}/troupe-member-us/works/key`)).body.status;
  await waitFor(async () => (await statusOfWork())?.conditions[0].status === 'True');
  t.true(api.find('Secret', 'default', 'key')!['data'].value === value);
  t.false(JSON.stringify(received).includes('private1'));

  const reports = [{ name: 'key', digest: '', status: { observedGeneration: 7, conditions: [] } }];
  const report = { ...anAsk('', { session: 's', serial: 1, reports }), address: 'member-link/us', method: 'report' };
  for (const subject of [
    memberUpSubject('us'),
    nodeUpSubject('eu'),
    askSubject('secrets', 0),
    askSubject('member-link', 0),
  ])
    await t.throwsAsync(bus.ask(subject, report), { instanceOf: NoResponderError }, subject);
  await waitFor(() => bus.ask(memberUpSubject('eu'), { ...report, method: 'heartbeat' }).catch(() => false));
  t.deepEqual(await bus.ask(memberUpSubject('eu'), report), { failed: ['key'] });
  await t.throwsAsync(bus.ask(memberUpSubject('eu'), { ...report, method: 'constructor' }), {
    message: /may not call/,
  });
  t.is((await statusOfWork()).observedGeneration, 1);
});

test('a token admits one cluster, even if two use it at once at different gateways', async (t) => {
  const token = newToken();
  const results = await Promise.allSettled([join('first', token, 0), join('second', token, 1)]);
  t.deepEqual(results.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  await t.throwsAsync(join('eu', newToken()), { message: /the name eu is taken/ });
  await t.throwsAsync(
    join(
      'third',
      newToken().then((one) => ({ ...one, secret: '0'.repeat(32) })),
    ),
    { message: /unknown token/ },
  );
  await t.throwsAsync(fetchHubCa(routeTo(0), '0'.repeat(64)), { message: /another cluster/ });
});

test('a new connection, a new key and a removal each close the connection of a member', async (t) => {
  const old = await join('moves');
  const first = await connect(t, old, 0);
  const displaced = new Promise((resolve) => first.bus.subscribe(memberDisplacedSubject, resolve));
  const second = await connect(t, old, 1);
  await Promise.all([displaced, first.closed]);
  const replaced = await join('moves', newToken('moves', true));
  await second.closed;
  await t.throwsAsync(connect(t, old), { message: /has another key/ });
  const third = await connect(t, replaced);
  await gateways[1]!.api('DELETE', `${API}/troupe-federation/clusterprofiles/moves`);
  await third.closed;
  await t.throwsAsync(connect(t, replaced), { message: /not a member/ });
});

test("any gateway proxies to a member, only as the prefixed user, and without the hub's credentials", async (t) => {
  const server = createServer({ maxHeaderSize: 100_000 }, (request, response) => {
    if (request.url!.startsWith('/redirect'))
      response.writeHead(307, { location: decodeURIComponent(request.url!.split('=')[1]!) });
    else response.writeHead(200, { 'set-cookie': 'a=b', 'alt-svc': 'h2=":1"' });
    response.end(JSON.stringify(request.headersDistinct));
  });
  t.teardown(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { bus } = await connect(t, await join('proxied'), 0);
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  serveProxy(bus, 'proxied', async () => ({ url, tls: {}, authorization: 'Bearer agent' }));
  const get = (target: string, headers = {}) =>
    gateways[1]!.api('GET', `/clusters/proxied${target}`, undefined, { headers });
  await waitFor(async () => (await get('/')).status === 200);
  const claims = {
    'impersonate-user': 'jane',
    'impersonate-group': 'system:masters',
    'impersonate-uid': '1',
    'x-remote-user': 'root',
    cookie: 'a=b',
    connection: 'impersonate-user',
  };
  const { body, headers } = await get('/api', claims);
  t.deepEqual([headers['set-cookie'], headers['alt-svc']], [undefined, undefined]);
  for (const escaping of ['/a%2f..%2f..%2fb', '/a/%2E.%5Cb', '/a/..;/b'])
    t.is((await get(escaping)).status, 400, escaping);
  t.is((await get(`/api?labelSelector=${'a'.repeat(40_000)}`)).status, 200);
  t.deepEqual(Object.fromEntries(Object.entries(body).filter(([name]) => /^(imp|x-remote|auth|cookie)/.test(name))), {
    authorization: ['Bearer agent'],
    'impersonate-user': ['federation:jane'],
    'impersonate-group': ['federation:system:masters', 'federation:system:authenticated'],
  });
  t.is((await get('/redirect?to=/api')).headers['location'], '/clusters/proxied/api');
  for (const elsewhere of ['https://example.invalid/', '/../../api', '//example.invalid/'])
    t.is((await get(`/redirect?to=${encodeURIComponent(elsewhere)}`)).status, 502, elsewhere);
  t.is((await gateways[1]!.api('GET', '/clusters/proxied/api', undefined, { anonymous: true })).status, 401);
  t.deepEqual(nats.log.match(/.*Permissions Violation.*|.*(Publish|Subscription) Violation.*/g), null);
});

test('a member gets and reports its Works after its gateway has died, then its host, and then NATS', async (t) => {
  const membership = { ...(await join('survives')), places: gateways.map(({ place }) => place) };
  const api = new ModelledMember();
  api.put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });
  const stopping = new AbortController();
  t.teardown(() => stopping.abort());
  const endpoint = () => Promise.reject(new Error('unused'));
  void runSession(() => membership, api, { ...ports, endpoint, proxy: undefined, isBuiltIn: false }, stopping.signal);
  const connection = () => recordIn<HubConnection>(api.find('Secret', AGENT_NAMESPACE, 'hub-connection'));
  await waitFor(() => connection()?.connectedTo);
  const dying = membership.places.indexOf(connection()!.connectedTo!);
  const deliver = async (name: string) => {
    await waitFor(() =>
      putWork('survives', {}, name, 1 - dying).then(
        () => true,
        () => false,
      ),
    );
    const read = () => gateways[1 - dying]!.api('GET', `${API}/troupe-member-survives/works/${name}`);
    await waitFor(async () => (await read()).body.status?.conditions?.[0].status === 'True');
    t.truthy(api.find('Secret', 'default', name));
  };
  await deliver('first');
  await gateways[dying]!.process.stop('SIGKILL');
  await deliver('second');
  await firstHost.stop('SIGKILL');
  await startHost('host-2');
  await deliver('third');
  await nats.kill();
  await waitFor(() => connection()?.errors?.some((error) => error.includes('has lost NATS')));
  await nats.startAgain();
  await deliver('fourth');
});
