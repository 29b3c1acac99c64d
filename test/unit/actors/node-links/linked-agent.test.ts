import test from 'ava';
import { LinkedAgent } from '../../../../actors/node-links/linked-agent.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { nodeAskSubject } from '../../../../bus/subjects.js';
import { BadRequestError } from '../../../../schemas/errors.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const INTERVAL_MS = 60_000;

function aLinkedAgent(answer?: () => Promise<unknown>) {
  const clock = new ManualClock();
  const bus = new MemoryBus(clock);
  if (answer) bus.serve(nodeAskSubject('n1'), answer);
  return { clock, agent: new LinkedAgent({ name: 'n1', bus, clock }, () => INTERVAL_MS) };
}

test('an agent is down until it is heard from, and after three silent heartbeat intervals', async (t) => {
  const { clock, agent } = aLinkedAgent();
  t.regex(agent.status().lastError!, /^unknown/);
  t.true(agent.status().isDown);
  agent.record({ restarts: 2, lastError: 'stalled on default/web' });
  await clock.advance(3 * INTERVAL_MS);
  t.deepEqual(agent.status(), { restarts: 2, lastError: 'stalled on default/web', isDown: false });
  await clock.advance(1);
  t.regex(agent.status().lastError!, /^unreachable/);
  t.like(agent.status(), { restarts: 2, isDown: true });
});

test('a killed agent is down until its next instance is heard from', async (t) => {
  const killed = { restarts: 1, lastError: 'killed by an operator' };
  const { agent } = aLinkedAgent(async () => killed);
  let restarted = 0;
  agent.record({ restarts: 0 });
  await agent.kill(() => restarted++);
  t.deepEqual([agent.status(), restarted], [{ ...killed, isDown: true }, 0]);
  agent.record(killed);
  agent.record(killed);
  t.deepEqual([agent.status(), restarted], [{ ...killed, isDown: false }, 1]);
});

test('an agent that refuses its kill stays running', async (t) => {
  const { agent } = aLinkedAgent(() => Promise.reject(new BadRequestError('does not support the request')));
  agent.record({ restarts: 0 });
  await t.throwsAsync(agent.kill(t.fail), { message: 'does not support the request' });
  t.like(agent.status(), { restarts: 0, isDown: false });
});

test('a kill that reaches no agent fails, and marks it as down', async (t) => {
  const { agent } = aLinkedAgent();
  agent.record({ restarts: 0 });
  await t.throwsAsync(agent.kill(t.fail), { message: 'it is not connected' });
  t.true(agent.status().isDown);
});

test('a reply that does not confirm the kill is an error', async (t) => {
  const { agent } = aLinkedAgent(async () => ({ storeGeneration: 0, revision: 7 }));
  agent.record({ restarts: 0 });
  await t.throwsAsync(agent.kill(t.fail), { message: /reply\.restarts/ });
});
