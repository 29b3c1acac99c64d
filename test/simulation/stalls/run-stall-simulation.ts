/** One team's Deployments stall a component, while another team deploys. Then the first team corrects them. */
import { SetAsideError } from '../../../runtime/containment/containment.js';
import type { Work } from '../../../runtime/containment/work.js';
import { handleSkippedItems } from '../../../runtime/process/skipped-items.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { SimWatchdog } from './sim-watchdog.js';

const COMPONENTS = ['deployment-controller', 'the view of deployments.apps', 'the scheduler'];

export function runStallSimulation(seed: number): Promise<SeedReport> {
  handleSkippedItems((_loop, _item, error) => {
    if (!(error instanceof SetAsideError)) throw error;
  });
  return runStory(seed, (cluster, count) => story(cluster, count, seed)).finally(() => handleSkippedItems(undefined));
}

async function story(cluster: Cluster, count: (fault: string) => void, seed: number): Promise<void> {
  const { world, auditor } = cluster;
  const [client, random] = [new ApiClient(cluster, 'story'), world.random('story')];
  const component = COMPONENTS[seed % COMPONENTS.length];
  const type = component === 'the scheduler' ? 'pods' : 'deployments.apps';
  const loops = (work: Work) =>
    work.component === component &&
    auditor.history.current(type).get(work.key)?.object?.metadata.labels?.['state'] === 'bad';
  const watchdog = new SimWatchdog(cluster, loops, count);
  const apply = async (path: string, body: object) => {
    for (let tries = 0; tries < 500; tries++, await client.sleep(500)) {
      const answer = await client.request('PATCH', `${path}?fieldManager=story`, body, 'application/apply-patch+yaml');
      if (answer.kind === 'answered' && answer.code < 300) return;
    }
    throw new Error(`failed to apply ${path}`);
  };
  const deploy = (namespace: string, name: string, state: string) => {
    const metadata = { name, labels: { name, state } };
    const template = { metadata, spec: { containers: [{ name: 'main', image: `${name}:${state}` }] } };
    const spec = { selector: { matchLabels: { name } }, strategy: { type: 'Recreate' }, template };
    const path = `/apis/apps/v1/namespaces/${namespace}/deployments/${name}`;
    return apply(path, { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
  };
  const expectAvailable = (invariant: string, key: string) => {
    if (!auditor.history.current('deployments.apps').get(key)?.object?.['status']?.availableReplicas)
      world.broken(invariant, `${key} is not available after stalls of ${component}`);
  };
  cluster.startContainment = (life, store) => watchdog.start(life, store);
  cluster.begin();
  cluster.addMachine();
  await apply('/api/v1/namespaces/team', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } });
  const names = seed % 2 === 0 ? ['a'] : ['a', 'b', 'c', 'd', 'e'];
  if (names.length > 1) count('many bad objects');
  for (const name of names) await deploy('team', name, 'bad');
  await client.sleep(random.between(1, 30_000));
  count('control plane crash');
  cluster.crash();
  await deploy('default', 'other', 'good');
  await client.sleep(120_000);
  expectAvailable('another namespace deploys', 'default/other');
  for (const name of names) await deploy('team', name, 'good');
  await client.sleep(names.length > 1 ? 360_000 : 30_000);
  for (const name of names) expectAvailable('a corrected object runs', `team/${name}`);
}
