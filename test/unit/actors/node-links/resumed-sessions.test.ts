import test from 'ava';
import { ping } from '../../../../runtime/reconcile/node-ping.js';
import { TooManyRequestsError } from '../../../../schemas/errors.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import { startSessionStage } from './session-stage.js';

type Session = Awaited<ReturnType<typeof startSessionStage>>;

async function outage({ link, pass }: Session, meanwhile?: () => Promise<unknown>): Promise<void> {
  link.isCut = true;
  await pass(10);
  await meanwhile?.();
  await pass(1);
  link.isCut = false;
  await pass(15);
}

test('after an outage, an agent resumes without sending its Node or receiving its pods', async (t) => {
  const session = await startSessionStage();
  const { stage, requests, answered } = session;
  const { resourceVersion } = stage.node('node-a')!.metadata;
  await outage(session);
  t.deepEqual([answered('resume').length, answered('register').length], [1, 0]);
  t.notRegex(JSON.stringify(requests), /containers|capacity/);
  t.is(stage.node('node-a')!.metadata.resourceVersion, resourceVersion);
  await stage.createPod('next', 'node-a');
  await stage.until(() => stage.pod('next')?.status?.phase === 'Running', 1_000);
});

test('a resumed session delivers the pods that were created and deleted during the outage', async (t) => {
  const session = await startSessionStage();
  const { stage, client, agent, answered } = session;
  await outage(session, async () => {
    await stage.createPod('next', 'node-a');
    await client.delete('pods', 'default/web', { gracePeriodSeconds: 0 });
  });
  t.is(answered('register').length, 0);
  t.deepEqual(
    [...agent.pods].map(({ key }) => key),
    ['default/next'],
  );
});

test('a node and a pod that were marked as not ready during the outage become Ready again', async (t) => {
  const session = await startSessionStage();
  const { stage, client } = session;
  const setAll = (status: string) => (object: any) => ({
    ...object.status,
    conditions: object.status.conditions.map((condition: object) => ({ ...condition, status })),
  });
  const beforeMs = stage.clock.now();
  await outage(session, async () => {
    await client.updateStatus('nodes', 'node-a', stage.node('node-a')!.metadata.uid, setAll('Unknown'));
    await client.updateStatus('pods', 'default/web', stage.pod('web')!.metadata.uid, setAll('False'));
  });
  const ready = conditionOf(stage.node('node-a')!.status?.conditions, 'Ready')!;
  t.is(ready.status, 'True');
  t.true(Date.parse(ready.lastTransitionTime!) > beforeMs);
  t.is(conditionOf(stage.pod('web')!.status?.conditions, 'Ready')?.status, 'True');
});

test('an agent whose Node was deleted during the outage registers again', async (t) => {
  const session = await startSessionStage();
  await outage(session, () => session.client.delete('nodes', 'node-a'));
  t.is(session.answered('register').length, 1);
  t.truthy(session.stage.node('node-a'));
});

test('an agent registers with a host that cannot resume, and the unchanged Node is not written', async (t) => {
  const session = await startSessionStage();
  const { resourceVersion } = session.stage.node('node-a')!.metadata;
  session.link.intercept = (ask) =>
    ask.method === 'resume' ? { ...ask, message: { ...(ask.message as object), incarnation: 'other' } } : ask;
  await outage(session);
  t.is(session.answered('register').length, 1);
  t.is(session.stage.node('node-a')!.metadata.resourceVersion, resourceVersion);
});

test('an agent that gets a 429 retries after Retry-After', async (t) => {
  const session = await startSessionStage();
  const attemptsMs: number[] = [];
  session.link.intercept = (ask) => {
    if (ask.method === 'resume' && attemptsMs.push(session.stage.clock.monotonic()) === 1)
      throw new TooManyRequestsError('busy', 12);
    return ask;
  };
  await outage(session);
  await session.pass(15);
  t.is(attemptsMs.length, 2);
  t.is(Math.floor((attemptsMs[1]! - attemptsMs[0]!) / 1_000), 12);
});

test('an agent in a site backs off to between 30 and 60 seconds', async (t) => {
  const { link, pass, requests } = await startSessionStage({ isInSite: true });
  link.isCut = true;
  await pass(600);
  const [before, last] = requests.slice(-2);
  const delayMs = last!.atMs - before!.atMs;
  t.true(delayMs >= 30_000 && delayMs <= 60_000, `${delayMs} ms`);
});

const keysOf = ({ agent }: Session) => [...agent.pods].map(({ key }) => key).sort();

test('a resume sends only the pods that differ, and the agent keeps the others', async (t) => {
  const session = await startSessionStage();
  await outage(session, () => session.stage.createPod('next', 'node-a'));
  t.notRegex(JSON.stringify(session.answered('resume')), /"name":"web"/);
  t.deepEqual(keysOf(session), ['default/next', 'default/web']);
  t.is(session.answered('register').length, 0);
});

test('if either side is of a release without differences, a resume sends the whole list', async (t) => {
  const session = await startSessionStage();
  session.link.intercept = (ask) => ({ ...ask, message: { ...(ask.message as object), podDigests: undefined } });
  await outage(session, () => session.stage.createPod('next', 'node-a'));
  t.like(session.answered('resume')[0]!.reply, {
    difference: undefined,
    desired: { pods: [{ metadata: { name: 'web' } }, { metadata: { name: 'next' } }] },
  });
  t.deepEqual(keysOf(session), ['default/next', 'default/web']);
});

test('an agent registers if a difference does not add up to the whole list', async (t) => {
  const session = await startSessionStage();
  session.link.intercept = (ask) => ({ ...ask, message: { ...(ask.message as object), podDigests: [] } });
  await outage(session);
  t.is(session.answered('register').length, 1);
  t.deepEqual(keysOf(session), ['default/web']);
});

test("an agent resumes at once when a new link greets it, but not for another host's ping", async (t) => {
  const { stage, answered, pass } = await startSessionStage();
  await ping(stage.bus, 'node-a', 1_000);
  await pass(2);
  t.is(answered('resume').length, 0);
  await ping(stage.bus, 'node-a', 1_000, { isNewLink: true });
  await pass(2);
  t.is(answered('resume').length, 1);
});
