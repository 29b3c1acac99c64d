import { connect } from '@nats-io/transport-node';
import test from 'ava';
import { encodeEnvelope, kinds } from '../../../bus/nats/wire.js';
import type { BusIdentity } from '../../../bus/nats/wire-subjects.js';
import type { NatsBus } from '../../../bus/nats-bus.js';
import { getBusPermissions } from '../../../bus/permissions.js';
import {
  askSubject,
  changesSubject,
  everyNodeHelloSubject,
  nodeAskSubject,
  nodeDownSubject,
  nodeHelloSubject,
  nodesSubject,
  nodeStreamSubject,
  nodeUpSubject,
} from '../../../bus/subjects.js';
import { waitFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { natsLimits } from '../../../bus/nats/limits.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { NatsServer } from '../../harness/cluster/nats-server.js';
import { anAsk, connectBus, settled } from '../bus/nats-stage.js';

const found = findServer('nats-server');
const realTest = found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test;

const identities = {
  host: { role: 'host', name: 'h1' },
  gateway: { role: 'gateway', name: 'g1' },
  agent: { role: 'agent', name: 'node.a' },
  operator: { role: 'operator', name: 'op' },
} as const satisfies Record<string, BusIdentity>;

type Who = keyof typeof identities;

async function start() {
  const users = Object.entries(identities).map(
    ([who, identity]) =>
      `{ user: ${who}, password: "p", permissions: ${JSON.stringify(getBusPermissions('test', identity))} }`,
  );
  const server = await NatsServer.start({ config: `authorization { users: [ ${users.join('\n')} ] }` });
  const urlOf = (who: Who) => `nats://${who}:p@127.0.0.1:${server.port}`;
  const bus = (who: Who, onProblem: (message: string) => void = () => {}) =>
    connectBus(urlOf(who), { identity: identities[who], onProblem });
  return { server, bus };
}

realTest('each role can do its work with its permissions, without a denial', async (t) => {
  const { server, bus } = await start();
  const problems: string[] = [];
  const connected = (who: Who) => bus(who, (message) => problems.push(`${who}: ${message}`));
  const host = await connected('host');
  const gateway = await connected('gateway');
  const agent = await connected('agent');
  const operator = await connected('operator');
  const buses: readonly NatsBus[] = [host, gateway, agent, operator];
  t.teardown(async () => {
    await Promise.all(buses.map((one) => one.close()));
    await server.remove();
  });
  const seen: string[] = [];
  host.serve(askSubject('pods', 1), () => Promise.resolve('from the host'));
  host.serve(nodeUpSubject('node.a'), () => Promise.resolve('from the link'));
  host.serveGather('admin.hosts', () => Promise.resolve('h1'));
  host.subscribe(everyNodeHelloSubject, (_message, subject) => seen.push(`host ${subject}`));
  gateway.subscribe(changesSubject('pods'), () => seen.push('gateway changes'));
  agent.subscribe(nodeDownSubject('node.a'), () => seen.push('agent told'));
  agent.serve(nodeAskSubject('node.a'), () => Promise.resolve('from the agent'));
  agent.serveStreams(nodeStreamSubject('node.a'), (_open, stream) => stream.close());
  await settled(...buses);

  t.is(await gateway.ask(askSubject('pods', 1), anAsk('1')), 'from the host');
  t.is(await agent.ask(nodeUpSubject('node.a'), anAsk('2', Buffer.alloc(1_500_000))), 'from the link');
  t.is(await host.ask(nodeAskSubject('node.a'), anAsk('3')), 'from the agent');
  t.deepEqual(await operator.gather('admin.hosts', anAsk('4'), 1), [{ kind: 'answer', answer: 'h1' }]);
  t.is(await (await gateway.openStream(nodeStreamSubject('node.a'), {})).closed, undefined);
  await t.throwsAsync(gateway.ask(askSubject('pods', 2), anAsk('5')), { name: 'NoResponderError' });
  agent.publish(nodeHelloSubject('node.a'), {});
  host.publish(changesSubject('pods'), {});
  host.publish(nodeDownSubject('node.a'), {});
  await settled(...buses);
  t.deepEqual(seen.toSorted(), ['agent told', 'gateway changes', 'host up.node_a.hello']);
  t.deepEqual(problems, []);
});

realTest('an ask that NATS denies fails immediately, and a denied subscription is reported', async (t) => {
  const { server, bus } = await start();
  const problems: string[] = [];
  const agent = await bus('agent', (message) => problems.push(message));
  t.teardown(async () => {
    await agent.close();
    await server.remove();
  });
  await t.throwsAsync(agent.ask(nodeUpSubject('node.b'), anAsk('1', {}, 60_000)), { name: 'NoResponderError' });
  agent.subscribe(changesSubject('pods'), () => {});
  await settled(agent);
  t.true(problems.some((message) => /refused the subscription to test\.changes\.pods/.test(message)));
});

realTest("the credentials of a node in a site can read neither broadcasts nor another node's feeds", async (t) => {
  const permissions = JSON.stringify(getBusPermissions('test', identities.agent, { isInSite: true }));
  const users = `{ user: host, password: p }, { user: agent, password: p, permissions: ${permissions} }`;
  const server = await NatsServer.start({ config: `authorization { users: [ ${users} ] }` });
  const bus = (who: Who) =>
    connectBus(`nats://${who}:p@127.0.0.1:${server.port}`, { identity: identities[who], onProblem: () => {} });
  const [host, agent] = [await bus('host'), await bus('agent')];
  t.teardown(async () => {
    await Promise.all([host.close(), agent.close()]);
    await server.remove();
  });
  const seen: string[] = [];
  const subjects = [nodesSubject('services'), nodeDownSubject('node.b'), nodeDownSubject('node.a')];
  const subscriptions = [...subjects, 'nodes.>', 'down.>'].map((subject) =>
    agent.subscribe(subject, (_message, at) => seen.push(at)),
  );
  await settled(agent);
  for (const subject of subjects) host.publish(subject, {});
  await settled(host, agent);
  t.deepEqual(seen, [nodeDownSubject('node.a')]);
  t.deepEqual(
    subscriptions.map((subscription) => subscription.isRefused?.()),
    [true, true, false, true, true],
  );
});

/** Shortens the delay before a denied subscription is retried. */
class HurriedClock extends SystemClock {
  override after(ms: number, fn: () => void) {
    return super.after(ms >= natsLimits.refusedFirstMs && ms % natsLimits.refusedFirstMs === 0 ? 50 : ms, fn);
  }
}

realTest('a denied subscription recovers once the permissions are corrected, without a restart', async (t) => {
  const configOf = (subject: string) =>
    `authorization { users: [ { user: host, password: p }, { user: agent, password: p, permissions: { subscribe: ["${subject}"] } } ] }`;
  const server = await NatsServer.start({ config: configOf('none') });
  const urlOf = (user: string) => `nats://${user}:p@127.0.0.1:${server.port}`;
  const [problems, received]: [string[], unknown[]] = [[], []];
  const host = await connectBus(urlOf('host'), { identity: identities.host });
  const agent = await connectBus(urlOf('agent'), {
    identity: identities.agent,
    clock: new HurriedClock(),
    onProblem: (message) => problems.push(message),
  });
  t.teardown(async () => {
    await Promise.all([host.close(), agent.close()]);
    await server.remove();
  });
  let gaps = 0;
  agent.onGap(() => gaps++);
  agent.subscribe(nodeDownSubject('node.a'), (message) => received.push(message));
  await waitFor(() => (server.log.match(/Violation/g) ?? []).length > 2, 'it is asked for again');
  t.is(problems.length, 1, 'a repeated denial is not reported again');
  server.reload(configOf('test.>'));
  await waitFor(() => gaps > 0, 'readers look for what they have missed');
  t.regex(problems.at(-1)!, /^NATS now allows the subscription to test\.down\.node_a\./);
  host.publish(nodeDownSubject('node.a'), 'at last');
  await settled(host, agent);
  t.deepEqual(received, ['at last']);
});

realTest('an agent cannot make a host publish on a subject that is denied to the agent', async (t) => {
  const { server, bus } = await start();
  const problems: string[] = [];
  const host = await bus('host', (message) => problems.push(message));
  const gateway = await bus('gateway');
  const raw = await connect({ servers: `127.0.0.1:${server.port}`, user: 'agent', pass: 'p' });
  t.teardown(async () => {
    await raw.close();
    await Promise.all([host.close(), gateway.close()]);
    await server.remove();
  });
  const forged: unknown[] = [];
  const asked: string[] = [];
  gateway.subscribe(changesSubject('pods'), (message) => forged.push(message));
  host.serve(nodeUpSubject('node.a'), ({ id }) => Promise.resolve(asked.push(id)));
  await settled(host, gateway);
  const ask = (id: string) => encodeEnvelope(kinds.asks, [[1, id, 'node-link/node.a', 'sync', {}, 1_000, 0, 0]]);
  const replies = ['test.changes.pods', 'test.down.node_b.reply.agent.x.1.1-1', 'test.down.node_a.told', ''];
  for (const reply of replies) raw.publish('test.up.node_a.ask', ask(reply), reply ? { reply } : {});
  raw.publish('test.up.node_a.ask', new TextEncoder().encode('no message'), { reply: 'test.down.node_a.reply.x' });
  raw.publish('test.up.node_a.ask', ask('honest'), { reply: 'test.down.node_a.reply.agent.node_a.1.1-1' });
  await raw.flush();
  await settled(host, gateway);
  t.deepEqual(asked, ['honest']);
  t.deepEqual(forged, []);
  t.is(host.stats().failures, 5);
  t.true(problems.some((message) => /not allowed to use the reply subject/.test(message)));
});
