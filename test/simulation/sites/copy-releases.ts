/** Continues the simulation of copies with what Helm does: it renames configuration, rolls back, and runs hooks. */
import type { Job, KubeObject, Pod } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { type CopiesStory, DEPLOYMENTS } from './copies-story.js';
import type { SiteMachine } from './site-machine.js';

const CORE = '/api/v1/namespaces/shop';
const JOBS = '/apis/batch/v1/namespaces/shop/jobs';
const PLACEMENT = '/apis/troupe.dev/v1/namespaces/shop/placements/default';
const NEEDED = ['serviceaccounts', 'secrets', 'configmaps'];
/** Longer than the controller takes to release what it does not need. */
const SETTLE_MS = 25_000;

const podsOf = (name: string, image: string) => ({
  serviceAccountName: name,
  containers: [{ name: 'web', image, envFrom: [{ configMapRef: { name } }, { secretRef: { name } }] }],
});

async function createNeeded(s: CopiesStory, name: string): Promise<void> {
  for (const type of NEEDED) await s.write('POST', `${CORE}/${type}`, { metadata: { name } });
}

async function deleteNeeded(s: CopiesStory, name: string): Promise<void> {
  for (const type of NEEDED) await s.remove(`${CORE}/${type}/${name}`);
}

async function release(s: CopiesStory, name: string, image: string, earlier?: string): Promise<void> {
  await createNeeded(s, name);
  await s.write('PATCH', `${DEPLOYMENTS}/web`, { spec: { template: { spec: podsOf(name, image) } } });
  s.mayCrash(`${name} after ${earlier}`);
  if (earlier) await deleteNeeded(s, earlier);
}

const retained = (s: CopiesStory): string[] =>
  NEEDED.flatMap((type) => s.all(type).map(({ metadata }) => metadata.name)).filter((name) =>
    name.endsWith('.retained'),
  );

const rolledOut = (s: CopiesStory, rule: string, image: string) =>
  s.until(rule, () => s.images() === `a=${image} b=${image} c=${image}` && s.isRolledOut());

export async function changeConfiguration(s: CopiesStory): Promise<void> {
  await release(s, 'one', '4');
  await rolledOut(s, 'a release rolls out', '4');
  const overrides = [{ target: { kind: 'ConfigMap' }, patch: { data: { currency: 'EUR' } } }];
  const commits = () => s.cluster.auditor.history.commits('pods');
  const { length } = commits();
  await s.write('PATCH', PLACEMENT, { spec: { overrides } });
  const usesCopy = ({ spec }: Pod) => spec.containers[0]!.envFrom?.[0]!.configMapRef!.name!.includes('--');
  await s.until('an override reaches all sites', () => s.pods().every(usesCopy) && s.isRolledOut());
  const started = new Set<string>();
  for (const { object } of commits().slice(length)) {
    if (!object || !usesCopy(object as Pod)) continue;
    const site = object.metadata.labels![SITE_LABEL]!;
    s.expect('the first override respects the stages', started.size >= 'abc'.indexOf(site));
    if ((object as Pod).status?.phase === 'Running') started.add(site);
  }

  await release(s, 'two', 'missing', 'one');
  await s.sleep(SETTLE_MS);
  const old = s.pods().map(({ metadata }) => metadata.name);
  for (const name of old) await s.remove(`${CORE}/pods/${name}`);
  const areReplaced = () => s.pods().every(({ metadata }) => !old.includes(metadata.name));
  await s.until('the old version can start new pods', () => areReplaced() && s.images() === 'a=4 b=4 c=4');
  await release(s, 'one', '4', 'two');
  await rolledOut(s, 'a rollback succeeds', '4');
  await s.until('a rollback ends the retention', () => retained(s).length === 0);
}

const isComplete = (job: KubeObject | undefined): boolean =>
  (job as Job | undefined)?.status?.completionTime !== undefined;

async function runHook(s: CopiesStory, name: string, image: string): Promise<void> {
  await createNeeded(s, name);
  const metadata = { annotations: { 'simulated.troupe.dev/exit-after': '10s' } };
  const template = { metadata, spec: { ...podsOf(name, image), restartPolicy: 'Never' } };
  await s.write('POST', JOBS, {
    metadata: { name, annotations: { 'helm.sh/hook': 'pre-upgrade' } },
    spec: { template },
  });
  s.mayCrash(image);
  await s.until('a Job skips an offline site', () =>
    isComplete(s.all('jobs.batch').find((one) => one.metadata.name === name)),
  );
  await s.remove(`${JOBS}/${name}`);
  await deleteNeeded(s, name);
}

export async function missJobs(s: CopiesStory, remote: SiteMachine): Promise<void> {
  // The site still counts as online when the first Job is created.
  remote.cut = 'both';
  await runHook(s, 'schema', 'schema');
  const template = { spec: { containers: [{ name: 'job', image: 'expiring' }], restartPolicy: 'Never' } };
  await s.write('POST', JOBS, { metadata: { name: 'expiring' }, spec: { template, ttlSecondsAfterFinished: 0 } });
  await s.until('a Job expires', () => s.all('jobs.batch').every(({ metadata }) => metadata.name !== 'expiring'));
  await runHook(s, 'migrate', 'superseded');
  await runHook(s, 'migrate', 'migrate');
  await release(s, 'three', '5', 'one');
  await s.until('an offline site is skipped', () => s.images() === 'a=5 b=4 c=5' && s.isRolledOut());
  await s.sleep(SETTLE_MS);
  s.expect('an offline site keeps what its version needs', retained(s).includes('one--b.retained'));
  const commits = () => s.cluster.auditor.history.commits('pods');
  const { length } = commits();
  remote.cut = 'none';
  await rolledOut(s, 'a site catches up after its Jobs', '5');
  const steps = commits()
    .slice(length)
    .flatMap(({ object }) => {
      const { spec, status } = (object ?? {}) as Partial<Pod>;
      const image = spec?.containers[0]!.image;
      return spec?.nodeName === 'b' && image !== '4' ? [`${image}${status?.phase === 'Succeeded' ? ' done' : ''}`] : [];
    });
  const order = [...new Set(steps)].join();
  s.expect(
    `a site runs the Jobs that it missed in order, before the new version (${order})`,
    order === 'schema,schema done,expiring,expiring done,migrate,migrate done,5',
  );
  await s.until('nothing is left over', () => s.all('jobs.batch').length + retained(s).length === 0);
}

export async function skipObsoleteHooks(s: CopiesStory, remote: SiteMachine): Promise<void> {
  const find = (name: string) => s.all('jobs.batch').find(({ metadata }) => metadata.name === name) as Job | undefined;
  const run = async (name: string, hook: string, exitCode: string): Promise<void> => {
    const template = {
      metadata: {
        annotations: { 'simulated.troupe.dev/exit-after': '1s', 'simulated.troupe.dev/exit-code': exitCode },
      },
      spec: { containers: [{ name, image: name }], restartPolicy: 'Never' },
    };
    const metadata = { name, annotations: { 'helm.sh/hook': hook } };
    await s.write('POST', JOBS, { metadata, spec: { template, backoffLimit: 0 } });
    await s.until('a Job skips an offline site', () => Boolean(find(name)?.status?.conditions?.length));
  };
  remote.cut = 'both';
  await s.until('a silent site is noticed', () => !s.isReady('b'));
  await run('wipe', 'pre-delete', '0');
  await run('broken', 'pre-upgrade', '1');
  await s.remove(`${JOBS}/broken`);
  remote.cut = 'none';
  await s.until('a site returns', () => s.isReady('b'));
  await s.sleep(SETTLE_MS);
  s.expect('the deleted hook of an aborted release starts nowhere else', !find('broken--b'));
  s.expect('the finished hook of an uninstallation starts nowhere else', !find('wipe--b'));
  await s.remove(`${JOBS}/wipe`);
}

export async function failMissedHook(s: CopiesStory, remote: SiteMachine): Promise<void> {
  const template = { metadata: { annotations: { 'simulated.troupe.dev/exit-code': '1' } } };
  const sites = { matchLabels: { [SITE_LABEL]: 'b' } };
  const overrides = [{ sites, target: { kind: 'Job' }, patch: { spec: { backoffLimit: 0, template } } }];
  remote.cut = 'both';
  await s.until('a silent site is noticed', () => !s.isReady('b'));
  await s.write('PATCH', PLACEMENT, { spec: { overrides } });
  await runHook(s, 'failing', 'failing');
  await s.write('PATCH', `${DEPLOYMENTS}/web`, { spec: { template: { spec: podsOf('three', '6') } } });
  remote.cut = 'none';
  const status = () => JSON.stringify(s.all('placements.troupe.dev')[0]!['status']);
  await s.until('a failed hook is reported', () => status().includes('failing--b has failed'));
  await s.sleep(SETTLE_MS);
  s.expect('a failed hook holds back its release', s.images().includes('b=5'));
  await s.remove(`${JOBS}/failing--b`);
  await rolledOut(s, 'a site continues when its failed hook is deleted', '6');
  await s.until('nothing is left over', () => retained(s).length === 0);
}

export async function uninstall(s: CopiesStory): Promise<void> {
  await s.remove(`${CORE}/secrets/three`);
  s.expect('what the current version names can be deleted', retained(s).length === 0);
  await release(s, 'four', 'missing');
  const [path, name] = [`${CORE}/configmaps`, 'three.retained'];
  const forged = { metadata: { name, annotations: { 'troupe.dev/retained-from': '{"name":"three"}' } } };
  s.expect('users create no retained objects', (await s.attempt('POST', path, forged)) === 422);
  await s.write('POST', path, { metadata: { name } });
  s.expect('what cannot be retained is not deleted', (await s.attempt('DELETE', `${path}/three`)) === 403);
  await s.remove(`${path}/${name}`);
  await deleteNeeded(s, 'three');
  await s.remove(`${DEPLOYMENTS}/web`);
  await deleteNeeded(s, 'four');
  await s.until('an uninstallation ends the retention', () => s.pods().length + retained(s).length === 0);
}
