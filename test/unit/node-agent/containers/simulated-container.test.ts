import test from 'ava';
import type { ContainerSpec } from '../../../../node-agent/containers/container-runtime.js';
import { behaviourOf, simulatedLabels } from '../../../../node-agent/containers/simulated-container.js';
import type { Pod } from '../../../../schemas/meta/object.js';

function lifeOf(owner: string, annotations: Record<string, string> = {}) {
  const ownerReferences = [{ apiVersion: 'v1', kind: owner, name: 'x', uid: 'u', controller: true }];
  const pod = { metadata: { annotations, ownerReferences } } as unknown as Pod;
  const { exitAfterMs, exitCode } = behaviourOf(
    { kind: 'main', labels: simulatedLabels(pod, false) } as unknown as ContainerSpec,
    0,
  );
  return [exitAfterMs, exitCode];
}

test('simulated Job containers exit unless an annotation overrides it; other containers keep running', (t) => {
  t.deepEqual(lifeOf('Job'), [1_000, 0]);
  t.deepEqual(lifeOf('ReplicaSet'), [undefined, 0]);
  t.deepEqual(lifeOf('Job', { 'simulated.troupe.dev/exit-after': 'never' }), [undefined, 0]);
  const late = { 'simulated.troupe.dev/exit-after': '20s', 'simulated.troupe.dev/exit-code': '1' };
  t.deepEqual(lifeOf('Job', late), [20_000, 1]);
});
