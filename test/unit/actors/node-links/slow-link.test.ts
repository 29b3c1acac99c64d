import test from 'ava';
import { nodeDownSubject, nodeUpSubject } from '../../../../bus/subjects.js';
import { INITIAL_POSITION } from '../../../../schemas/messages/node-link-feeds.js';
import { runtimeHandlers } from '../../../../schemas/messages/node-feeds.js';
import type { DesiredPods } from '../../../../schemas/messages/node-link.js';
import { asHolder, startLinkStage } from './link-stage.js';

test('a lagging agent gets no further snapshots while earlier messages are crossing its link', async (t) => {
  const stage = await startLinkStage();
  const link = { hasBacklog: true };
  Object.assign(stage.bus, { hasBacklog: () => link.hasBacklog });
  const sent = new Set<string>();
  stage.bus.subscribe(nodeDownSubject('node-a'), (message) => sent.add(Object.keys(message as object).join()));
  const heartbeat = async () => {
    const message = {
      ...(await asHolder(stage.bus, 'node-a')),
      desiredRevision: 999,
      feeds: { [runtimeHandlers.name]: INITIAL_POSITION },
    };
    const about = { id: 'h', address: 'node-link/node-a', budgetMs: 5_000, from: 'system' as const };
    await stage.bus.ask(nodeUpSubject('node-a'), { ...about, method: 'heartbeat', message });
    await stage.clock.advance(1_500);
  };
  await heartbeat();
  t.deepEqual([...sent], []);
  link.hasBacklog = false;
  await heartbeat();
  t.deepEqual([...sent].sort(), ['desired', 'feed']);
});

test('a change that overtakes the list of pods is applied after that list', async (t) => {
  const stage = await startLinkStage();
  await stage.createPod('web', 'node-a');
  await stage.until(() => stage.pod('web')?.status?.phase === 'Running');
  const { agent } = stage.fleet.machines.get('node-a')!;
  const { desired } = (await stage.bus.ask(nodeUpSubject('node-a'), {
    id: 'r',
    address: 'node-link/node-a',
    method: 'register',
    message: { node: stage.node('node-a'), ...(await asHolder(stage.bus, 'node-a')) },
    budgetMs: 5_000,
    from: 'system',
  })) as { desired: DesiredPods };
  // The host is unreachable from here on, so that it cannot repair anything.
  stage.bus.ask = () => new Promise(() => {});
  const [{ metadata }] = desired.pods as [DesiredPods['pods'][number]];
  const late = { ...stage.pod('web')!, metadata: { ...metadata, name: 'late', uid: 'late' } };
  const changed = { ...desired, after: 100, revision: 101, pods: [late], removed: [] };
  stage.bus.publish(nodeDownSubject('node-a'), { changed });
  stage.bus.publish(nodeDownSubject('node-a'), { desired: { ...desired, revision: 100 } });
  await stage.clock.advance(100);
  t.true([...agent.pods].some(({ uid }) => uid === 'late'));
});
