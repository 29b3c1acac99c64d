import test from 'ava';
import { NodeJobs } from '../../../../../features/backups/controller/node-jobs.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { CONTROL_PLANE_LABEL } from '../../../../../schemas/kinds/core/node-labels.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

test('a voting node is found behind any number of non-voting ones', async (t) => {
  const ready = { labels: { [CONTROL_PLANE_LABEL]: '' }, conditions: { Ready: 'True' } };
  const all = () => ['a', 'b', 'c', 'd', 'e', 'f', 'voter'].map((name) => [name, { ...ready, name }]);
  const ask = async (_: string, { address }: { address: string }) =>
    address === 'node/voter' ? { kind: 'done', result: { installation: 'i' } } : { kind: 'failed', message: 'no' };
  const ports = { clock: new ManualClock(0), random: new SystemRandom(), stopping: new AbortController().signal };
  const jobs = new NodeJobs({ ...ports, bus: { ask } as never, nodes: { all } as never });
  t.deepEqual(await jobs.findControlNode(), { node: 'voter', installation: 'i' });
});
