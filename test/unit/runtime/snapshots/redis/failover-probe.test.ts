import test from 'ava';
import { FailoverProbe } from '../../../../../runtime/snapshots/redis/failover-probe.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

test('a server that is always slow is probed only a few times a minute, and one that is silent still is', async (t) => {
  const clock = new ManualClock(0);
  const probe = new FailoverProbe({ url: 'redis://127.0.0.1:1', settings: {}, clock });
  let attempts = 0;
  probe.isReachable = async () => attempts++ < 0;
  const isProbed = async (replyMs: number) => {
    const [before, reply] = [attempts, Promise.withResolvers<void>()];
    probe.watchReply(reply.promise, 'run', () => t.fail());
    await clock.advance(replyMs);
    reply.resolve();
    await clock.advance(100);
    return attempts > before;
  };
  const probed: boolean[] = [];
  for (let reply = 0; reply < 10; reply++) probed.push(await isProbed(900));
  t.is(probed.lastIndexOf(true), 2);
  t.true(await isProbed(3_500));
  await clock.advance(60_000);
  t.true(await isProbed(400));
});
