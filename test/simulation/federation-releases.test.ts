/** What Placements report about Helm releases, with the real controllers and agents, in virtual time. */
import test from 'ava';
import { Hub } from '../../features/federation/controller/hub.js';
import { StatusError } from '../../schemas/errors.js';
import { type Placement, PLACEMENT_TYPE } from '../../schemas/federation/placement.js';
import { helmDefinitions } from '../../schemas/helm/helm-definitions.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { World } from '../../simulator/world/world.js';
import { recordDataOf } from '../harness/fixtures/helm-charts.js';
import { type FederationStory, type Kind, KINDS } from './federation/federation-story.js';
import { BAD_IMAGE } from './federation/member-workloads.js';
import { runStory } from './federation/run-federation-simulation.js';
import { NAMESPACE, type SimMember } from './federation/sim-member.js';
import { only } from './federation/trap-cases.js';
import { CopiesStory, DEPLOYMENTS } from './sites/copies-story.js';
import './sites/run-copies-simulation.js';
import type { SiteMachine } from './sites/site-machine.js';

// oxlint-disable-next-line typescript/unbound-method -- it is called with the `this` of the call that wraps it
const { reconcile } = Hub.prototype;
test.afterEach.always(() => void (Hub.prototype.reconcile = reconcile));

/** Placements are then written between any two reconciles of a Deployment. */
function slowDownDeployments(s: FederationStory): void {
  Hub.prototype.reconcile = async function (this: Hub, id, client) {
    if (id.startsWith('deployments.apps|')) await s.sleep(2_000);
    return reconcile.call(this, id, client);
  };
}

function story(rule: string, run: (s: FederationStory, rule: string) => Promise<void>): void {
  test.serial(rule, async (t) => {
    const { failure } = await runStory(1, async (s) => {
      await s.start();
      await s.define(helmDefinitions);
      await run(s, rule);
    });
    t.is(failure, undefined);
  });
}

const recordName = (revision: number): string => `sh.helm.release.v1.app.v${revision}`;

const annotations = { 'meta.helm.sh/release-name': 'app', 'meta.helm.sh/release-namespace': NAMESPACE };

function own(s: FederationStory, kind: Kind, name: string): Promise<void> {
  return s.patch(kind, name, { metadata: { annotations } });
}

function documentOf(object: string): string {
  const [kind, name] = object.split('/') as [Kind, string];
  return `---\napiVersion: ${KINDS[kind][0]}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: ${NAMESPACE}}\n`;
}

/** Objects are given as `Kind/name`. */
function recordOf(revision: number, objects: readonly string[], hooks: readonly string[] = []): object {
  const labels = { owner: 'helm', name: 'app', status: 'deployed', version: `${revision}` };
  const data = recordDataOf({
    manifest: objects.map(documentOf).join(''),
    hooks: hooks.map((hook) => ({ events: ['pre-install'], manifest: documentOf(hook) })),
  });
  return { metadata: { name: recordName(revision), labels }, type: 'helm.sh/release.v1', data };
}

function record(s: FederationStory, revision: number, objects = ['Deployment/web'], hooks?: string[]): Promise<void> {
  return s.create('Secret', '', recordOf(revision, objects, hooks));
}

/** The reason why the revision is pending, `Accepted`, or undefined if it is not listed. */
function stateOf(s: FederationStory, revision: number, placement = 'default'): string | undefined {
  const uid = s.get('Secret', recordName(revision))?.metadata.uid;
  const { status } = s.get('Placement', placement) as Placement;
  const release = status?.releases?.find(({ recordUid }) => recordUid === uid);
  return release && (release.pending?.reason ?? 'Accepted');
}

/** Collects the revision's state after every write of a Placement. */
function follow(s: FederationStory, revision: number): Set<string | undefined> {
  const states = new Set<string | undefined>();
  s.hub.onCommit.push((type) => void (type === PLACEMENT_TYPE && states.add(stateOf(s, revision))));
  return states;
}

function reject(member: SimMember, kind: string): void {
  member.failRequest = (verb, one) =>
    verb === 'apply' && one === kind ? new StatusError(403, 'Forbidden', 'no') : undefined;
}

for (const [change, patch] of Object.entries({
  image: { template: { spec: { containers: [{ name: 'app', image: 'v2' }] } } },
  'number of replicas': { replicas: 2 },
}))
  story(`a revision is never accepted if a slow member rejects its ${change}`, async (s, rule) => {
    const [, b] = await s.join(10, {}, {});
    await s.place({});
    await s.run('Deployment', 'web');
    await own(s, 'Deployment', 'web');
    await record(s, 1);
    await s.until(rule, () => stateOf(s, 1) === 'Accepted');
    const states = follow(s, 2);
    slowDownDeployments(s);
    b.applyMs = 3_000;
    reject(b, 'Deployment');
    await s.patch('Deployment', 'web', { spec: patch });
    await record(s, 2);
    await s.until(rule, () => stateOf(s, 2) === 'ApplyFailed');
    s.expect(rule, states.has('Accepted'), false);
    b.failRequest = () => undefined;
    await s.until(rule, () => stateOf(s, 2) === 'Accepted');
  });

story('a release stays accepted behind unrelated rejections, without ready pods, and in a restart', async (s, rule) => {
  const [a] = await s.join(10, {});
  await s.place({});
  await s.run('Deployment', 'web');
  await s.setImage('web', BAD_IMAGE);
  await own(s, 'Deployment', 'web');
  await record(s, 1, ['Deployment/web', 'ConfigMap/z']);
  await s.until(rule, () => stateOf(s, 1) === 'Accepted');
  const states = follow(s, 1);
  reject(a, 'ConfigMap');
  for (let index = 0; index < 25; index++) await s.create('ConfigMap', `a${index}`, {});
  await s.sleep(10_000);
  s.hub.crash();
  await s.sleep(60_000);
  s.expect(rule, [...states], ['Accepted']);
  await s.create('ConfigMap', 'z', {});
  await own(s, 'ConfigMap', 'z');
  await s.until('a rejection beyond the listed objects is reported', () => stateOf(s, 1) === 'ApplyFailed');
});

story('a Placement without a reachable member holds back only the objects that no other one sends', async (s, rule) => {
  const [a, b] = await s.join(10, {}, {});
  await s.place({ clusters: only('a') });
  await s.place({ clusters: only('b'), workloads: { matchLabels: { app: 'other' } } }, 'other');
  await s.cut(b);
  await s.run('Deployment', 'web');
  await own(s, 'Deployment', 'web');
  await s.create('ConfigMap', 'settings', {});
  await own(s, 'ConfigMap', 'settings');
  await record(s, 1, ['Deployment/web', 'ConfigMap/settings']);
  await s.until(rule, () => stateOf(s, 1) === 'Accepted' && stateOf(s, 1, 'other') === 'Accepted');
  await s.cut(a);
  await s.until(rule, () => stateOf(s, 1) !== 'Accepted' && stateOf(s, 1, 'other') !== 'Accepted');
});

for (const kind of ['ConfigMap', 'Deployment', 'Job'] as const)
  story(`a rejection of a ${kind} lasts while its member is unreachable, until that is fenced`, async (s, rule) => {
    const [, b] = await s.join(10, {}, {});
    await s.place({ replicas: 'DuplicateAll' });
    s.audit.duplicated.add('app');
    reject(b, kind);
    await (kind === 'ConfigMap' ? s.create(kind, 'app', {}) : s.run(kind, 'app'));
    await own(s, kind, 'app');
    await record(s, 1, [`${kind}/app`]);
    await s.until(rule, () => stateOf(s, 1) === 'ApplyFailed');
    await s.sleep(10_000);
    const states = follow(s, 1);
    await s.cut(b);
    await s.sleep(60_000);
    s.expect(rule, [...states], ['ApplyFailed']);
    await s.annotate(b, { 'troupe.dev/fenced': 'true' });
    await s.until(rule, () => stateOf(s, 1) === 'Accepted');
  });

story("an unreachable member's rejection ends when its share has moved", async (s, rule) => {
  const [, b] = await s.join(10, {}, {});
  await s.place({ replicas: 'Divide', failover: { after: '10s' } });
  reject(b, 'Deployment');
  await s.run('Deployment', 'web', 4);
  await own(s, 'Deployment', 'web');
  await record(s, 1);
  await s.until(rule, () => stateOf(s, 1) === 'ApplyFailed');
  await s.cut(b);
  await s.until(rule, () => stateOf(s, 1) === 'Accepted');
  await s.until(rule, () => s.running('web')[0] === 4);
});

story("a revision's rejected hook counts, and the leftover of another revision does not", async (s, rule) => {
  const [a] = await s.join(10, {});
  await s.place({});
  reject(a, 'ConfigMap');
  await s.create('ConfigMap', '', { metadata: { name: 'leftover', annotations } });
  await s.create('ConfigMap', '', { metadata: { name: 'hook', annotations: { 'helm.sh/hook': 'pre-install' } } });
  await record(s, 1, ['ConfigMap/leftover']);
  await record(s, 2, []);
  await record(s, 3, [], ['ConfigMap/hook']);
  await s.until(rule, () => [1, 2, 3].map((one) => stateOf(s, one)).join() === 'ApplyFailed,Accepted,ApplyFailed');
});

story('a release of another namespace is reported, but only with its own objects', async (s, rule) => {
  const [a] = await s.join(10, {});
  await s.place({});
  reject(a, 'ConfigMap');
  await s.create('ConfigMap', 'settings', {});
  await own(s, 'ConfigMap', 'settings');
  await s.request('POST', '/api/v1/namespaces', { metadata: { name: 'ops' } });
  await s.request('POST', '/api/v1/namespaces/ops/secrets', recordOf(1, ['ConfigMap/settings']));
  const states = (): string | undefined =>
    (s.get('Placement', 'default') as Placement).status?.releases
      ?.map(({ pending }) => pending?.reason ?? 'Accepted')
      .join();
  await s.until(rule, () => states() === 'Accepted');
  await s.sleep(10_000);
  s.expect(rule, states(), 'Accepted');
  await s.patch('ConfigMap', 'settings', { metadata: { annotations: { 'meta.helm.sh/release-namespace': 'ops' } } });
  await s.until(rule, () => states() === 'ApplyFailed');
});

story('a release of another namespace does not learn why a member rejects a hook', async (s, rule) => {
  const [a] = await s.join(10, {});
  await s.place({});
  reject(a, 'ConfigMap');
  await s.create('ConfigMap', '', { metadata: { name: 'hook', annotations: { 'helm.sh/hook': 'pre-install' } } });
  await s.request('POST', '/api/v1/namespaces', { metadata: { name: 'ops' } });
  await s.request('POST', '/api/v1/namespaces/ops/secrets', recordOf(1, [], ['ConfigMap/hook']));
  const pending = () => (s.get('Placement', 'default') as Placement).status?.releases?.[0]?.pending;
  await s.until(rule, () => pending()?.reason === 'ApplyFailed');
  s.expect(rule, pending()!.message.includes('rejected by'), false);
});

story('an error that a member keeps retrying becomes a problem', async (s, rule) => {
  const [a] = await s.join(10, {});
  await s.place({});
  a.failRequest = (verb, kind) =>
    verb === 'apply' && kind === 'ConfigMap' ? new StatusError(500, 'InternalError', 'webhook') : undefined;
  await s.create('ConfigMap', '', { metadata: { name: 'settings', annotations } });
  await record(s, 1, ['ConfigMap/settings']);
  await s.until(rule, () => stateOf(s, 1) === 'Progressing');
  await s.holdsFor(60_000, rule, () => stateOf(s, 1) === 'Progressing');
  await s.until(rule, () => s.condition('Placement', 'default', 'Ready')?.reason === 'ApplyRetrying');
  a.failRequest = () => undefined;
  await s.until(rule, () => stateOf(s, 1) === 'Accepted');
});

story('a workload that no Placement selects is not accepted', async (s, rule) => {
  await s.join(10, {});
  await s.place({ workloads: { matchLabels: { app: 'other' } } });
  await s.run('Deployment', 'web');
  await own(s, 'Deployment', 'web');
  await record(s, 1);
  await s.until(rule, () => stateOf(s, 1) === 'NoPlacement');
});

for (const replicas of ['Duplicate', 'DuplicateAll', 'Divide'])
  story(`a healthy release is accepted under ${replicas}`, async (s, rule) => {
    await s.join(10, {}, {});
    await s.place({ replicas });
    if (replicas === 'DuplicateAll') s.audit.duplicated.add('statefulset').add('job');
    for (const kind of ['Deployment', 'StatefulSet', 'Job'] as const) {
      await s.run(kind, kind.toLowerCase());
      await own(s, kind, kind.toLowerCase());
    }
    await record(s, 1, ['Deployment/deployment', 'StatefulSet/statefulset', 'Job/job']);
    await s.until(rule, () => stateOf(s, 1) === 'Accepted');
    await s.sleep(10_000);
    await s.holdsFor(60_000, rule, () => stateOf(s, 1) === 'Accepted');
  });

const SITES_PLACEMENT = `/apis/troupe.dev/v1/namespaces/${NAMESPACE}/placements/default`;

const releasesOf = (s: CopiesStory) => (s.all(PLACEMENT_TYPE)[0] as Placement).status?.releases ?? [];

const overrideInB = (name: string, patch: object) => [
  { sites: { matchLabels: { [SITE_LABEL]: 'b' } }, target: { kind: 'Deployment', name }, patch },
];

/** Begins with an accepted release of the Deployment `web`. `remote` is the machine of the site b. */
function siteStory(rule: string, run: (s: CopiesStory, remote: SiteMachine) => Promise<void>): void {
  test.serial(rule, async (t) => {
    const world = new World(1);
    const s = new CopiesStory(world);
    async function runWhole(): Promise<void> {
      const remote = await s.start();
      for (const { metadata, ...definition } of helmDefinitions)
        await s.write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
          ...definition,
          metadata: { name: metadata.name },
        });
      await s.until('each site runs the workload', () => s.images() === 'a=1 b=1 c=1');
      const spec = { template: { spec: { containers: [{ name: 'web', image: '2' }] } } };
      await s.write('PATCH', `${DEPLOYMENTS}/web`, { metadata: { annotations }, spec });
      await s.write(
        'POST',
        `/api/v1/namespaces/${NAMESPACE}/secrets`,
        recordOf(1, ['Deployment/web', 'Deployment/api']),
      );
      await s.until('the release is accepted', () => releasesOf(s).some(({ pending }) => !pending));
      t.is(s.deployment('web--c').spec?.template.spec?.containers[0]?.image, '2');
      await run(s, remote);
    }
    let isOver = false;
    runWhole().then(
      () => (isOver = true),
      (error: Error) => world.fail(error),
    );
    await world.run(() => isOver);
    t.is(world.failure, undefined);
  });
}

async function expectLastingRejection(s: CopiesStory, remote: SiteMachine): Promise<void> {
  const isRejected = (): boolean => releasesOf(s)[0]?.pending?.reason === 'ApplyFailed';
  await s.until('the site b rejects its copy', isRejected);
  remote.cut = 'both';
  await s.until('a silent site is noticed', () => !s.isReady('b'));
  await s.sleep(60_000);
  s.expect('the rejection lasts', isRejected());
  const before = s.cluster.serving;
  s.cluster.arm('step', 1);
  await s.sleep(60_000);
  s.expect('the control plane has restarted', s.cluster.serving !== before);
  s.expect('a restarted controller finds the rejection again', isRejected());
}

siteStory("an offline site's rejection of a new workload lasts until that is corrected", async (s, remote) => {
  const overrides = overrideInB('api', { spec: { minReadySeconds: -1 } });
  await s.write('PATCH', SITES_PLACEMENT, { spec: { overrides, rollout: null } });
  const labels = { app: 'api' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: '2' }] } };
  await s.write('POST', DEPLOYMENTS, {
    metadata: { name: 'api', annotations },
    spec: { selector: { matchLabels: labels }, template },
  });
  await expectLastingRejection(s, remote);
  await s.write('PATCH', SITES_PLACEMENT, { spec: { overrides: null } });
  await s.until('the corrected release is accepted', () => releasesOf(s).some(({ pending }) => !pending));
  const names = s.all('deployments.apps').map(({ metadata }) => metadata.name);
  s.expect('an offline site gets no copy', !names.includes('api--b'));
});

siteStory("an offline site's rejection that has halted a staged rollout lasts", async (s, remote) => {
  const rolling = (rollingUpdate: object) => ({ spec: { strategy: { rollingUpdate } } });
  const overrides = overrideInB('web', rolling({ maxSurge: 0 }));
  await s.write('PATCH', SITES_PLACEMENT, { spec: { overrides } });
  await s.until('the override has arrived', () => s.deployment('web--b').spec?.strategy?.rollingUpdate?.maxSurge === 0);
  await s.sleep(60_000);
  await s.write('PATCH', `${DEPLOYMENTS}/web`, rolling({ maxUnavailable: 0 }));
  await expectLastingRejection(s, remote);
});

siteStory('a dry run rejects a staged release from its start, and halts no other site', async (s, remote) => {
  const overrides = overrideInB('web', { spec: { strategy: { rollingUpdate: { maxSurge: 0 } } } });
  await s.write('PATCH', SITES_PLACEMENT, { spec: { overrides } });
  await s.until('the override has arrived', () => s.deployment('web--b').spec?.strategy?.rollingUpdate?.maxSurge === 0);
  remote.cut = 'both';
  await s.until('a silent site is noticed', () => !s.isReady('b'));
  const template = { spec: { containers: [{ name: 'web', image: '3' }] } };
  const spec = { template, minReadySeconds: 60, strategy: { rollingUpdate: { maxUnavailable: 0 } } };
  await s.write('PATCH', `${DEPLOYMENTS}/web`, { spec });
  await s.sleep(20_000);
  s.expect('the first stage is in progress', s.deployment('web--c').spec?.minReadySeconds !== 60);
  s.expect('the rejection is known', releasesOf(s)[0]?.pending?.reason === 'ApplyFailed');
  await s.until('the last stage gets the version', () => s.deployment('web--c').spec?.minReadySeconds === 60);
  await s.sleep(120_000);
  s.expect('the rejection lasts', releasesOf(s)[0]?.pending?.reason === 'ApplyFailed');
});
