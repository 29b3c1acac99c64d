import test from 'ava';
import { EventOutbox } from '../../../../node-agent/node/event-outbox.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { validateUpMessage } from '../../../../schemas/messages/node-link-check.js';
import { settle } from '../../../harness/stage/manual-clock.js';

test('a long message is cut, and an Event that the node link refuses blocks no other', async (t) => {
  const received: string[] = [];
  const outbox = new EventOutbox(new SystemTurn(), async (events) => {
    received.push(...validateUpMessage('events', { events }).events.map(({ involved }) => involved.name));
  });
  for (const [name, message] of Object.entries({ long: 'x'.repeat(40_000), INVALID: '', web: '' }))
    outbox.add({
      namespace: 'default',
      involved: { kind: 'Pod', name, uid: name },
      type: 'Warning',
      reason: 'Failed',
      message,
    });
  await settle();
  t.deepEqual(received, ['long', 'web']);
});
