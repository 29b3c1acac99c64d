import test from 'ava';
import { decode, encode } from '../../../../bus/codec.js';
import { nodeUpSubject } from '../../../../bus/subjects.js';
import { StatusError } from '../../../../schemas/errors.js';
import { fc } from '../../../harness/fast-check.js';
import { goodMessages, spoiltMessages } from '../../schemas/messages/up-messages.js';
import { asHolder, startLinkStage } from './link-stage.js';

test('a node-link accepts or rejects any malformed agent message, and keeps serving its pods', async (t) => {
  const stage = await startLinkStage({ nodes: ['node-a', 'node-b'] });
  const { metadata } = await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.createPod('other', 'node-b');
  await stage.until(() => stage.pod('other')?.status?.phase === 'Running');
  const other = JSON.stringify(stage.pod('other'));
  const { incarnation } = await asHolder(stage.bus, 'node-a');
  // The messages of any other incarnation would be refused before their contents are used.
  const fromHolder = (message: unknown): unknown =>
    (message as { incarnation?: unknown } | undefined)?.incarnation === 'one'
      ? { ...(message as object), incarnation }
      : message;
  let count = 0;
  const say = (method: string, message: unknown) => {
    const ask = {
      id: `x-${++count}`,
      address: 'node-link/node-a',
      method,
      message,
      budgetMs: 5_000,
      from: 'system' as const,
    };
    return stage.bus.ask(nodeUpSubject('node-a'), ask);
  };
  await fc.assert(
    fc.asyncProperty(spoiltMessages('node-a', metadata.uid), async ({ method, message }) => {
      if (method === 'podGone') return; // This method may legitimately delete the pod.
      let wire: unknown;
      try {
        wire = decode(encode(message));
      } catch {
        return; // The message cannot be encoded.
      }
      let error: unknown;
      const said = say(method, fromHolder(wire)).catch((refusal: unknown) => (error = refusal));
      for (let done = false; !done; await stage.clock.advance(10))
        done = await Promise.race([said.then(() => true), later()]);
      if (error && !(error instanceof StatusError && error.code < 500))
        t.fail(`${method}: ${JSON.stringify(message)}: ${(error as Error).stack}`);
    }),
    { numRuns: 400 },
  );
  for (const place of [
    { name: 'other', uid: stage.pod('other')!.metadata.uid },
    { name: 'none', uid: 'u-9' },
  ]) {
    const events = [{ ...goodMessages('node-a', place.uid).events.events[0]!, involved: { kind: 'Pod', ...place } }];
    await say('events', { events });
  }
  await stage.clock.advance(1_000);
  t.false(stage.eventsOf('none').includes('Started: Container started'));
  t.is(JSON.stringify(stage.pod('other')), other);
  await stage.createPod('after', 'node-a');
  await stage.until(() => stage.pod('after')?.status?.phase === 'Running');
  t.is(stage.pod('web')?.metadata.uid, metadata.uid);
});

/** Resolves to false after pending callbacks have run. */
const later = () => new Promise<boolean>((resolve) => setImmediate(() => resolve(false)));
