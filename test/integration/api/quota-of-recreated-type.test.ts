import test from 'ava';
import { ClusterClient, type ServerError } from '../../../client/cluster-client.js';
import { waitFor } from '../../harness/deadlines.js';
import { removeTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const [TYPE, COUNT] = ['widgets.example.com', 'count/widgets.example.com'];
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const QUOTAS = '/api/v1/namespaces/default/resourcequotas';
const WIDGETS = '/apis/example.com/v1/namespaces/default/widgets';
const spec = {
  group: 'example.com',
  scope: 'Namespaced',
  names: { kind: 'Widget', plural: 'widgets' },
  versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
};

test('a quota counts the objects of a CRD that was deleted and created again', async (t) => {
  const troupe = await startTroupe(undefined);
  t.teardown(() => removeTroupe(troupe));
  const client = await ClusterClient.connect(
    { kubeconfig: troupe.kubeconfig },
    { isDirect: true, onWarning: undefined },
  );
  t.teardown(() => client.close());
  const create = (path: string, name: string, more: object) =>
    client.json('POST', path, { body: { metadata: { name }, ...more } });
  const createWidget = (name: string) => create(WIDGETS, name, { apiVersion: 'example.com/v1', kind: 'Widget' });
  const isGone = (path: string) =>
    client.get(path).then(
      () => false,
      (error: ServerError) => error.status.code === 404,
    );
  const usedOf = async (quota: string) =>
    (await client.get<{ status?: { used?: Record<string, string> } }>(`${QUOTAS}/${quota}`)).status?.used?.[COUNT];
  for (const quota of ['first', 'second']) {
    await create(CRDS, TYPE, { spec });
    await waitFor(() => createWidget('a').catch(() => false));
    await create(QUOTAS, quota, { spec: { hard: { [COUNT]: '1' } } });
    await waitFor(() => usedOf(quota));
    t.is(await usedOf(quota), '1', quota);
    await waitFor(async () => (await usedOf('first')) === '1');
    await t.throwsAsync(createWidget('b'), { message: /exceeded quota/ });
    await client.json('DELETE', `${CRDS}/${TYPE}`);
    await waitFor(() => isGone(`${CRDS}/${TYPE}`));
  }
});
