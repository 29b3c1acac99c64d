import test from 'ava';
import { WireSubjects } from '../../../bus/nats/wire-subjects.js';
import { getBusPermissions } from '../../../bus/permissions.js';
import { matchesSubject } from '../../../bus/subject-pattern.js';
import { askSubject, nodeAskSubject, nodeStreamSubject, nodeUpSubject } from '../../../bus/subjects.js';

test('a pattern matches its subjects and no others', (t) => {
  t.true(matchesSubject('a.b', 'a.b'));
  t.false(matchesSubject('a.b', 'a.b.c'));
  t.true(matchesSubject('a.>', 'a.b.c'));
  t.false(matchesSubject('a.>', 'a'));
  t.false(matchesSubject('a.>', 'ab.c'));
  t.true(matchesSubject('a.*.c', 'a.b.c'));
  t.false(matchesSubject('a.*.c', 'a.b.b.c'));
  t.true(matchesSubject('*.b.>', 'a.b.c'));
});

test('replies from and to agents stay under the subjects of their node', (t) => {
  const gateway = new WireSubjects('prod', { role: 'gateway', name: 'g.1' }, 'life');
  const agent = new WireSubjects('prod', { role: 'agent', name: 'node.a' }, 'life');
  t.is(gateway.replyBase(askSubject('pods', 3)), 'prod.reply.gateway.g_1.life');
  t.is(gateway.replyPattern(askSubject('pods', 3)), 'prod.reply.gateway.g_1.life.*');
  t.is(gateway.replyBase(nodeAskSubject('node.a')), 'prod.up.node_a.reply.gateway.g_1.life');
  t.is(gateway.replyPattern(nodeAskSubject('node.a')), 'prod.up.*.reply.gateway.g_1.life.*');
  t.is(agent.replyPattern(nodeUpSubject('node.a')), 'prod.down.node_a.reply.life.*');
});

test('stream subjects identify the opener, and replies are routed back to it', (t) => {
  const subjects = new WireSubjects('prod', { role: 'gateway', name: 'g1' }, 'life');
  const there = subjects.streamToServer(nodeStreamSubject('a'), 'id');
  t.is(there, 'prod.down.a.stream.gateway.g1.id');
  t.true(matchesSubject(subjects.streamServerPattern(nodeStreamSubject('a')), there));
  t.is(subjects.streamReply(nodeStreamSubject('a'), there), subjects.streamToOpener(nodeStreamSubject('a'), 'id'));
  t.true(
    matchesSubject(
      subjects.streamOpenerPattern(nodeStreamSubject('a')),
      subjects.streamToOpener(nodeStreamSubject('a'), 'id'),
    ),
  );
  t.throws(() => subjects.streamToServer('ask.pods.1', 'id') && subjects.streamToOpener('ask.pods.1', 'id'));
});

test('a reply subject is accepted only under the reply prefix for the requester', (t) => {
  const host = new WireSubjects('prod', { role: 'host', name: 'h' }, 'life');
  t.true(host.mayReply('prod.ask.pods.1', 'prod.reply.gateway.g.life.1-1'));
  t.false(host.mayReply('prod.ask.pods.1', 'prod.changes.pods'));
  t.true(host.mayReply('prod.up.a.ask', 'prod.down.a.reply.agent.a.life.1-1'));
  t.false(host.mayReply('prod.up.a.ask', 'prod.down.b.reply.agent.b.life.1-1'));
  t.false(host.mayReply('prod.up.a.ask', 'prod.reply.host.h.life.1-1'));
  t.false(host.mayReply('prod.up.a.ask', ''));
});

test('an agent is limited to its own subjects and node broadcasts, and chaos subjects need permission', (t) => {
  t.deepEqual(getBusPermissions('prod', { role: 'agent', name: 'node.a' }), {
    publish: { allow: ['prod.up.node_a.>'] },
    subscribe: { allow: ['prod.down.node_a.>', 'prod.nodes.>'] },
  });
  const operator = { role: 'operator', name: 'op' } as const;
  t.deepEqual(getBusPermissions('prod', operator).publish.allow, ['prod.admin.>']);
  t.true(getBusPermissions('prod', operator, { allowChaos: true }).publish.allow.includes('prod.chaos.>'));
  t.true(getBusPermissions('prod', { role: 'host', name: 'h' }).publish.deny!.includes('prod.chaos.>'));
});

test('a cluster name that would alter subjects is rejected', (t) => {
  for (const name of ['', 'a.b', '*', '>', 'a b', 'x'.repeat(64)])
    t.throws(() => new WireSubjects(name, { role: 'host', name: 'h' }, 'life'), { message: /cluster name/ });
});
