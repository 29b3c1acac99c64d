import test from 'ava';
import type { Pod } from '../../../schemas/meta/object.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

const DEFAULT = '/api/v1/namespaces/default';

test('a pod with a huge environment or error fails alone, and its node still reports Events', async (t) => {
  const api = rawApi((await startTroupe(t)).kubeconfig);
  const nodeName = await until(async () => (await api('GET', '/api/v1/nodes')).body.items[0]?.metadata.name, Boolean);
  const create = (name: string, container: object) => {
    const spec = {
      nodeName,
      containers: [{ name, image: 'app', ...container }],
      volumes: [{ name: 'v', emptyDir: {} }],
    };
    return until(
      () => api('POST', `${DEFAULT}/pods`, JSON.stringify({ metadata: { name }, spec })),
      ({ status }) => status === 201,
    );
  };
  const errorOf = (name: string): Promise<string> =>
    until(async () => {
      const pod: Pod = (await api('GET', `${DEFAULT}/pods/${name}`)).body;
      return pod.status?.containerStatuses?.[0]?.state?.waiting?.message ?? '';
    }, Boolean);

  await create('doubling', {
    env: Array.from({ length: 60 }, (_, i) => ({ name: `V${i + 1}`, value: `$(V${i})$(V${i})` })),
  });
  t.regex(await errorOf('doubling'), /^the environment would exceed/);
  await create('wordy', { volumeMounts: [{ name: 'v', mountPath: '/v', subPathExpr: `$(${'X'.repeat(100_000)})` }] });
  t.regex(await errorOf('wordy'), /^missing value for X{2030}\.\.\.$/);
  await create('plain', {});
  const events = await until(
    () => api('GET', `${DEFAULT}/events?fieldSelector=involvedObject.name=plain,reason=Started`),
    ({ body }) => body.items.length > 0,
  );
  t.is(events.body.items[0].message, 'Container started');
});
