/** Simulates the upgrades and rollbacks of one release, while Helm and the control plane are killed and paused. */
// The product imports this on first use, which would take real time in the middle of a run.
import '../../../features/helm/controller/create-reconcilers.js';
import { HELM_CHART_TYPE } from '../../../schemas/helm/helm-chart.js';
import { helmDefinitions } from '../../../schemas/helm/helm-definitions.js';
import { HELM_ROLLBACK_TYPE } from '../../../schemas/helm/helm-rollback.js';
import { helmChartOf, helmRollbackOf } from '../../harness/fixtures/helm-charts.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import type { SeedReport } from '../simulation-kinds.js';
import { runStory } from '../run-story.js';
import { BAD_VALUE, OBJECTS, recordOf, SimHelm } from './sim-helm.js';

const API = '/apis/helm.troupe.dev/v1/namespaces/default';
const ROUNDS = 6;
/** Longer than the longest pause of Helm, a restart, and the delay after an interrupted attempt. */
const SETTLE_MS = 60_000;

export const runHelmSimulation = (seed: number): Promise<SeedReport> => runStory(seed, story);

async function story(cluster: Cluster, count: (fault: string) => void): Promise<void> {
  const { world } = cluster;
  const [client, random, helm] = [new ApiClient(cluster, 'story'), world.random('story'), new SimHelm(cluster, count)];
  const objectsOf = (type: string) =>
    Array.from(cluster.auditor.history.current(type).values(), ({ object }) => object!);
  const records = () =>
    objectsOf('secrets')
      .map(recordOf)
      .sort((a, b) => a.version - b.version);
  const write = async (method: string, path: string, body: object): Promise<void> => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    for (let tries = 0; tries < 100; tries++, await client.sleep(500)) {
      const answer = await client.request(method, path, body, type);
      if (answer.kind === 'answered' && (answer.code < 300 || answer.code === 409)) return;
    }
    throw new Error(`failed to ${method} ${path}`);
  };
  const setValue = (value: string) => write('PATCH', `${API}/helmcharts/app`, { spec: { values: { value } } });
  cluster.openHelmSession = (delegation, parent) => helm.open(delegation, parent);
  cluster.begin();
  for (const definition of helmDefinitions)
    await write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      ...definition,
      metadata: { name: definition.metadata.name },
    });
  await write('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'installer' } });
  let [specified, expected] = ['0', '0'];
  for (let round = 0; round < ROUNDS; round++) {
    helm.isFaulty = true;
    const action = round === 0 ? 'install' : random.pick(['upgrade', 'upgrade', 'revert', 'rollback']);
    count(action);
    if (action === 'install')
      await write('POST', `${API}/helmcharts`, helmChartOf('app', { chartContent: 'e30=', values: { value: '0' } }));
    if (action === 'upgrade') await setValue((specified = expected = String(round)));
    if (action === 'revert') {
      await setValue(BAD_VALUE);
      while (!records().some(({ value, version }, _, all) => value === BAD_VALUE && version === all.at(-1)!.version))
        await client.sleep(500);
      await client.sleep(500);
      await setValue((expected = specified));
    }
    if (action === 'rollback') {
      const target = random.pick(records().filter(({ info }) => ['deployed', 'superseded'].includes(info.status)));
      expected = target.value;
      await write('POST', `${API}/helmrollbacks`, {
        ...helmRollbackOf('app', target.version),
        metadata: { name: `round-${round}` },
      });
    }
    for (let crashes = random.pick([0, 1, 2]); crashes > 0; crashes--) {
      await client.sleep(random.between(1, random.pick([500, 5_000])));
      count('control plane crash');
      cluster.arm('step', 1);
    }
    await client.sleep(15_000);
    helm.isFaulty = false;
    await client.sleep(SETTLE_MS);
    const statuses = records()
      .map(({ info }) => info.status)
      .join();
    const values = OBJECTS.map(
      (name) => cluster.auditor.history.current('configmaps').get(`default/${name}`)?.object?.['data'].value,
    );
    const ready = [HELM_CHART_TYPE, HELM_ROLLBACK_TYPE]
      .flatMap(objectsOf)
      .map(({ status }) => status?.conditions[0].status);
    if (
      !/^((failed|superseded),)*deployed$/.test(statuses) ||
      values.some((value) => value !== expected) ||
      ready.some((status) => status !== 'True')
    )
      world.broken(
        'a release ends deployed',
        `after ${action} to ${expected}: ${statuses}; values ${values.join()}; Ready ${ready.join()}`,
      );
  }
}
