/** What a real nats-server denies to each role, with the accounts that `troupe permissions` generates. */
import { setImmediate as turn } from 'node:timers/promises';
import { connect, nkeyAuthenticator, type NatsConnection } from '@nats-io/transport-node';
import test, { type ExecutionContext } from 'ava';
import { findServer } from '../../harness/programs/debian-binary.js';
import { AclStage } from './acl-stage.js';

const found = findServer('nats-server');
const real = found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test;

/** One subject of each kind that any role uses, and subjects that an outsider might try. */
const within = [
  'ask.pods.3',
  'changes.pods',
  'heads',
  'raise',
  'hosts',
  'heartbeats',
  'nodes.runtime-handlers',
  'admin.hosts',
  'admin.host.host-1',
  'chaos',
  'chaos.host-1',
  'queue.api',
  'reply.host.host-1.life.1',
  'reply.gateway.gateway-1.life.1',
  'reply.gateway.gateway-2.life.1',
  'reply.operator.admin.life.1',
  'reply.operator.other.life.1',
  ...['a', 'b'].flatMap((node) => [
    `up.${node}.ask`,
    `up.${node}.hello`,
    `up.${node}.reply.host.host-1.life.1`,
    `up.${node}.stream.gateway.gateway-1.id`,
    `up.${node}.stream.gateway.gateway-2.id`,
    `down.${node}.told`,
    `down.${node}.ask`,
    `down.${node}.reply.agent.${node}.life.1`,
    `down.${node}.stream.gateway.gateway-1.id`,
    `down.${node}.stream.gateway.gateway-2.id`,
  ]),
];
const foreign = ['other.ask.pods.3', 'ask.pods.3', '_INBOX.x', '$SYS.REQ.SERVER.PING', '$JS.API.INFO', 'prodigy.heads'];
const patterns = ['>', '*', 'prod.>', 'prod.*.>', '_INBOX.>', '$SYS.>'];
const everything = [...within.map((subject) => `prod.${subject}`), ...foreign];

const matching = (...allowed: readonly RegExp[]) =>
  everything.filter((subject) => allowed.some((one) => one.test(subject)));

interface Expected {
  readonly says: readonly string[];
  readonly hears: readonly string[];
}

const expected: Readonly<Record<string, Expected>> = {
  'host.host-1': { says: matching(/^prod\.(?!chaos)/), hears: matching(/^prod\.(?!chaos)/) },
  'gateway.gateway-1': {
    says: matching(/^prod\.(ask\.|raise$|reply\.(operator|host)\.|down\.[ab]\.stream\.gateway\.gateway-1\.)/),
    hears: matching(
      /^prod\.(changes\.|heads$|hosts$|admin\.|queue\.|reply\.gateway\.gateway-1\.|up\.[ab]\.stream\.gateway\.gateway-1\.)/,
    ),
  },
  'node.a': { says: matching(/^prod\.up\.a\./), hears: matching(/^prod\.(down\.a|nodes)\./) },
  'operator.admin': { says: matching(/^prod\.admin\./), hears: matching(/^prod\.reply\.operator\.admin\./) },
};

const members = { cluster: 'prod', hosts: '1', gateways: '2', nodes: 'a,b' };

for (const [who, { says, hears }] of Object.entries(expected)) {
  real(`${who} can publish and subscribe as its role requires, and is denied everything else`, async (t) => {
    const connection = await connectedAs(t, who, members);
    t.deepEqual(await said(connection, everything), says);
    t.deepEqual(await heard(connection, [...everything, ...patterns]), [
      ...hears,
      ...(who === 'host.host-1' ? ['prod.>', 'prod.*.>'] : []),
    ]);
  });
}

real('only an operator can inject faults, and processes receive them only if the cluster allows chaos', async (t) => {
  const chaos = ['prod.chaos', 'prod.chaos.host-1'];
  const allowed = { ...members, allowChaos: true };
  const operator = await connectedAs(t, 'operator.admin', allowed);
  t.deepEqual(await said(operator, everything), matching(/^prod\.(admin|chaos)(\.|$)/));
  for (const who of ['host.host-1', 'gateway.gateway-1']) {
    const connection = await connectedAs(t, who, allowed);
    t.deepEqual(await said(connection, chaos), [], who);
    t.deepEqual(await heard(connection, chaos), chaos, who);
  }
  const agent = await connectedAs(t, 'node.a', allowed);
  t.deepEqual([...(await said(agent, chaos)), ...(await heard(agent, chaos))], []);
});

real('an agent of simulated nodes can publish as each of them and as no other node', async (t) => {
  const agent = await connectedAs(t, 'node.sim', { ...members, nodes: 'sim:2' });
  const subjects = ['sim', 'sim-1', 'sim-2', 'sim-3', 'simple'].map((node) => `prod.up.${node}.ask`);
  t.deepEqual(await said(agent, subjects), subjects.slice(0, 3));
});

real(
  'a client without a key, or with that of another cluster or a removed member, is rejected or receives nothing',
  async (t) => {
    const stage = new AclStage(t);
    stage.make(members);
    stage.make({ cluster: 'test', hosts: '1' });
    const gone = stage.secret('prod/node.b/bus.nkey');
    stage.make({ cluster: 'prod', remove: 'node.b' });
    const nats = await stage.nats();
    const refused = { name: 'AuthorizationError' };
    await t.throwsAsync(connect({ servers: nats.url }), refused);
    await t.throwsAsync(connect({ servers: nats.url, ...byKey(gone) }), refused);
    const [one, other] = await Promise.all(
      ['prod/host.host-1', 'test/host.host-1'].map((folder) =>
        connect({ servers: nats.url, ...byKey(stage.secret(`${folder}/bus.nkey`)) }),
      ),
    );
    stage.ends(() => Promise.all([one!.close(), other!.close()]));
    t.deepEqual(await said(other!, ['prod.heads', 'test.heads']), ['test.heads']);
    t.deepEqual(await heard(other!, ['prod.heads', 'test.heads']), ['test.heads']);
  },
);

const byKey = (seed: string) => ({ authenticator: nkeyAuthenticator(new TextEncoder().encode(seed)) });

async function connectedAs(
  t: ExecutionContext,
  who: string,
  options: Parameters<AclStage['make']>[0],
): Promise<NatsConnection> {
  const stage = new AclStage(t);
  stage.make(options);
  const nats = await stage.nats();
  const connection = await connect({
    servers: nats.url,
    ...byKey(stage.secret(`prod/${who}/bus.nkey`)),
    reconnect: false,
  });
  stage.ends(() => connection.close());
  return connection;
}

/** Publishes to each subject, and returns those that the server allowed. */
async function said(connection: NatsConnection, subjects: readonly string[]): Promise<string[]> {
  const refused = new Set<string>();
  const statuses = connection.status();
  void (async () => {
    for await (const status of statuses)
      if (status.type === 'error') {
        const { operation, subject } = status.error as { operation?: string; subject?: string };
        if (operation === 'publish' && subject) refused.add(subject);
      }
  })();
  for (const subject of subjects) connection.publish(subject, 'x');
  await connection.flush();
  await turn();
  return subjects.filter((subject) => !refused.has(subject));
}

async function heard(connection: NatsConnection, subjects: readonly string[]): Promise<string[]> {
  const refused = new Set<string>();
  const subscriptions = subjects.map((subject) =>
    connection.subscribe(subject, { callback: (error) => void (error && refused.add(subject)) }),
  );
  await connection.flush();
  await turn();
  for (const subscription of subscriptions) subscription.unsubscribe();
  return subjects.filter((subject) => !refused.has(subject));
}
