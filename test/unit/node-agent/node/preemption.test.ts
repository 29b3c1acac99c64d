import test from 'ava';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

test('a node preempts as little as possible for a critical pod, and rejects one that can never fit', async (t) => {
  const stage = await startLinkStage();
  const priorityClass = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', value: 2_000_000_000 };
  await stage.controlPlane.ensure([{ ...priorityClass, metadata: { name: 'system-cluster-critical' } }]);
  const asking = (cpu: string, more: object = {}) => ({
    containers: [{ name: 'c', image: 'app:1', resources: { requests: { cpu } } }],
    ...more,
  });
  const phaseOf = (name: string) => stage.pod(name)?.status?.phase;
  for (const [name, cpu] of Object.entries({ small: '8', large: '20' }))
    await stage.createPod(name, 'node-a', asking(cpu));
  await stage.until(() => phaseOf('small') === 'Running' && phaseOf('large') === 'Running');
  const critical = { priorityClassName: 'system-cluster-critical' };
  await stage.createPod('needed', 'node-a', asking('10', critical));
  await stage.until(() => phaseOf('needed') === 'Running');
  t.like(stage.pod('small')!.status, { phase: 'Failed', reason: 'Preempting' });
  t.is(phaseOf('large'), 'Running');
  await stage.createPod('huge', 'node-a', asking('40', critical));
  await stage.until(() => phaseOf('huge') === 'Failed');
  t.is(stage.pod('huge')!.status!.reason, 'OutOfcpu');
  t.is(phaseOf('large'), 'Running');
});
