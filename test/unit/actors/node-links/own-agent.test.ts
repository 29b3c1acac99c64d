import test from 'ava';
import type { Ask } from '../../../../bus/bus.js';
import { validateUpMessage } from '../../../../schemas/messages/node-link-check.js';
import { inProcessAgent } from '../../../../schemas/messages/in-process-agent.js';
import { startLinkStage } from './link-stage.js';

test('messages from an in-process agent pass the validation for remote agents unchanged', async (t) => {
  const stage = await startLinkStage();
  const said: Ask[] = [];
  const ask = stage.bus.ask.bind(stage.bus);
  stage.bus.ask = (subject, message, options) => {
    if (inProcessAgent in message) said.push(message);
    return ask(subject, message, options);
  };
  const resources = { requests: { cpu: '10m' }, limits: { memory: '1Gi' } };
  await stage.createPod('web', 'node-a', {
    initContainers: [{ name: 'before', image: 'app:1' }],
    containers: [{ name: 'c', image: 'app:1', resources }],
  });
  await stage.createPod('big', 'node-a', {
    containers: [{ name: 'c', image: 'app:1', resources: { requests: { cpu: '4000' } } }],
  });
  await stage.createPod('late', 'node-a', { activeDeadlineSeconds: 1 });
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  await stage.until(() => ['big', 'late'].every((name) => stage.pod(name)?.status?.phase === 'Failed'));
  for (const method of ['report', 'events'] as const) {
    const messages = said.filter((one) => one.method === method).map(({ message }) => message);
    t.true(messages.length > 0, method);
    for (const message of messages)
      t.deepEqual(JSON.stringify(validateUpMessage(method, message)), JSON.stringify(message));
  }
});
