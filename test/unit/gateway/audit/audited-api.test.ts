/** Requests to an in-memory control plane, and the audit events that they produce. */
import test, { type ExecutionContext } from 'ava';
import { AuditedApi } from '../../../../gateway/audit/audited-api.js';
import { parseAuditPolicy } from '../../../../schemas/audit/read-audit-policy.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { ADMIN, FakeSink } from '../../../harness/stage/gateway-fakes.js';

// biome-ignore lint/suspicious/noExplicitAny: events, which a test looks into
type Event = any;

async function audited(t: ExecutionContext, ...rules: readonly object[]) {
  const { core, stage } = await ApiStage.start(t);
  const events: Event[] = [];
  const write = async (line: string) => void events.push(JSON.parse(line));
  const policy = parseAuditPolicy({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules });
  const api = new AuditedApi({ policy, clock: stage.clock, sink: { write } }, core.server).forClient('::ffff:10.0.0.9');
  const ask = (method: string, target: string, body?: object, headers: Record<string, string> = {}) => {
    const identity = headers['authorization'] ? undefined : ADMIN;
    const bytes = body && Buffer.from(JSON.stringify(body));
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    return api.handle({ method, target, headers: { 'content-type': type, ...headers }, body: bytes, identity });
  };
  return { events, ask };
}

const MAPS = '/api/v1/namespaces/default/configmaps';
const A_MAP = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data: { x: 'y' } };

test('a create is audited when received and when complete, with the request and response objects', async (t) => {
  const { events, ask } = await audited(t, { level: 'RequestResponse' });
  const answer = await ask('POST', MAPS, A_MAP, { 'user-agent': 'test', 'x-forwarded-for': '192.0.2.1, nonsense' });
  const [received, complete, ...more] = events;
  t.is(more.length, 0);
  t.is(received.stage, 'RequestReceived');
  t.is(received.requestReceivedTimestamp, received.stageTimestamp);
  t.is(received.responseStatus, undefined);
  t.like(complete, {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'RequestResponse',
    auditID: answer.headers['audit-id'],
    stage: 'ResponseComplete',
    requestURI: MAPS,
    verb: 'create',
    user: { username: 'admin', groups: ['system:masters', 'system:authenticated'] },
    sourceIPs: ['192.0.2.1', '10.0.0.9'],
    userAgent: 'test',
    objectRef: { resource: 'configmaps', namespace: 'default', name: 'a', apiVersion: 'v1' },
    responseStatus: { metadata: {}, code: 201 },
    requestObject: A_MAP,
  });
  t.truthy(complete.responseObject.metadata.uid);
  t.is(complete.annotations['authorization.k8s.io/decision'], 'allow');
});

test('bodies and managed fields are omitted according to the policy', async (t) => {
  const omitStages = ['RequestReceived'];
  const { events, ask } = await audited(
    t,
    { level: 'None', verbs: ['get'] },
    { level: 'Metadata', omitStages, verbs: ['create'] },
    { level: 'Request', omitStages, verbs: ['patch'] },
    { level: 'RequestResponse', omitStages, omitManagedFields: true },
  );
  await ask('POST', MAPS, A_MAP);
  await ask('GET', `${MAPS}/a`);
  await ask('PATCH', `${MAPS}/a`, { data: { x: 'z' } });
  await ask('GET', MAPS);
  const [created, patched, listed, ...more] = events;
  t.is(more.length, 0);
  t.deepEqual([created.requestObject, created.responseObject], [undefined, undefined]);
  t.deepEqual([patched.requestObject, patched.responseObject], [{ data: { x: 'z' } }, undefined]);
  t.is(listed.responseObject.items[0].data.x, 'z');
  t.is(listed.responseObject.items[0].metadata.managedFields, undefined);
});

test('failed authentication is audited without a user, and the audit ID from the client is kept', async (t) => {
  const { events, ask } = await audited(t, { level: 'Metadata' });
  const headers = { authorization: 'Bearer wrong', 'audit-id': 'mine' };
  const answer = await ask('GET', MAPS, undefined, headers);
  t.is(answer.headers['audit-id'], 'mine');
  t.is(events.length, 1);
  t.like(events[0], { auditID: 'mine', stage: 'ResponseStarted', user: {}, verb: 'list' });
  t.like(events[0].responseStatus, { status: 'Failure', reason: 'Unauthorized', code: 401 });
});

test('an impersonated request is audited with both users', async (t) => {
  const { events, ask } = await audited(t, { level: 'Metadata', omitStages: ['RequestReceived'] });
  await ask('GET', `${MAPS}/none`, undefined, { 'impersonate-user': 'jane', 'impersonate-group': 'dev' });
  t.is(events[0].user.username, 'admin');
  t.deepEqual(events[0].impersonatedUser, { username: 'jane', groups: ['dev', 'system:authenticated'] });
  t.like(events[0].responseStatus, { reason: 'NotFound', code: 404 });
});

test('a watch is audited when it starts and when its client disconnects', async (t) => {
  const { events, ask } = await audited(t, { level: 'Request', omitStages: ['RequestReceived'] });
  const answer = await ask('GET', `${MAPS}?watch=true`);
  t.deepEqual(
    events.map(({ stage }) => stage),
    ['ResponseStarted'],
  );
  const sink = new FakeSink();
  answer.run!(sink);
  sink.abort();
  await new Promise(setImmediate);
  t.deepEqual(
    events.map(({ stage }) => stage),
    ['ResponseStarted', 'ResponseComplete'],
  );
});
