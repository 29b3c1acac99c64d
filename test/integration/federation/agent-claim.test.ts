import test from 'ava';
import { AgentClaim } from '../../../features/federation/member-agent/agent-claim.js';
import { ManualClock, settle } from '../../harness/stage/manual-clock.js';
import { ModelledMember } from '../../harness/stage/modelled-member.js';

const { signal } = new AbortController();

async function aHolder() {
  const [api, clock] = [new ModelledMember(), new ManualClock()];
  const first = new AgentClaim('first', api, clock);
  await first.acquire(signal);
  await first.confirm();
  return { api, clock, first, second: new AgentClaim('second', api, clock) };
}

const mayWrite = (claim: AgentClaim) =>
  claim.confirm().then(
    () => true,
    () => false,
  );

test('an agent starts only after the earlier one has stopped writing', async (t) => {
  const { clock, first, second } = await aHolder();
  let hasStarted = false;
  void second.acquire(signal).then(() => (hasStarted = true));
  await settle();
  let couldWrite = true;
  while (!hasStarted) {
    couldWrite = await mayWrite(first);
    await clock.advance(100);
  }
  t.deepEqual([couldWrite, first.lost.aborted, await mayWrite(second)], [false, true, true]);
});

test('an agent that is paused while it reads the claim does not write, and loses nothing by an error', async (t) => {
  const { api, clock, first } = await aHolder();
  await clock.advance(60_000);
  const get = api.get.bind(api);
  api.get = async (ref) => {
    const object = await get(ref);
    await clock.advance(60_000);
    return object;
  };
  t.false(await mayWrite(first));
  api.get = () => Promise.reject(new Error('unreachable'));
  t.false(await mayWrite(first));
  api.get = get;
  t.true(await mayWrite(first));
});
