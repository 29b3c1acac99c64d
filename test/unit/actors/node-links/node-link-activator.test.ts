import test from 'ava';
import { NodeLinkActivator } from '../../../../actors/node-links/node-link-activator.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { nodeHelloSubject } from '../../../../bus/subjects.js';
import { settle } from '../../../harness/stage/manual-clock.js';

test('hellos wake a link once at a time, and again after a failure', async (t) => {
  const bus = new MemoryBus();
  const failures: ((error: Error) => void)[] = [];
  const directory = { ref: () => ({ wake: () => new Promise((_, reject) => failures.push(reject)) }) };
  const views = { of: async () => ({ onChange: () => {}, all: () => [] }) };
  await new NodeLinkActivator({ bus, directory, views } as never, {} as never, { publish: () => {} } as never).start();
  const hellos = async (...nodes: string[]) => {
    for (const node of nodes) bus.publish(nodeHelloSubject(node), { kind: 'hello', node });
    await settle();
    return failures.length;
  };
  t.is(await hellos('a', 'a', 'b', 'a'), 2);
  failures[0]!(new Error('timeout'));
  await settle();
  t.is(await hellos('a', 'b'), 3);
});
