/**
 * Simulates a Placement that rolls a Deployment out to three sites, one after the other. The second loses its link
 * before one rollout and during another, and the control plane crashes at any point.
 */
// The product imports these on first use, which would take real time in the middle of a run.
import '../../../features/federation/controller/sites/site-placer.js';
import '../../../features/federation/controller/hub.js';
import '../../../features/federation/controller/retention/retain-object.js';
import '../../../schemas/federation/validate-placement.js';
import type { Deployment } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { SeedReport } from '../simulation-kinds.js';
import { World } from '../../../simulator/world/world.js';
import { CopiesStory, DEADLINE_SECONDS, DEPLOYMENTS } from './copies-story.js';
import { changeConfiguration, failMissedHook, missJobs, skipObsoleteHooks, uninstall } from './copy-releases.js';
import type { SiteMachine } from './site-machine.js';

export async function runCopiesSimulation(seed: number): Promise<SeedReport> {
  const world = new World(seed);
  const story = new CopiesStory(world);
  const fail = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  let isOver = false;
  process.on('unhandledRejection', fail);
  run(story).then(() => (isOver = true), fail);
  await world.run(() => isOver);
  process.off('unhandledRejection', fail);
  if (!world.failure && !isOver) world.broken('the simulation makes progress', 'nothing is left to do');
  const [{ steps, elapsedMs: virtualMs, failure, trace }, { faults, cluster }] = [world, story];
  const commits = cluster.auditor.history.count;
  return { seed, commits, faults, steps, virtualMs, digest: trace.digest(), failure, lastLines: trace.lines };
}

async function run(story: CopiesStory): Promise<void> {
  const remote = await story.start();
  const parts = [rollOut, failDryRun, changeConfiguration, missJobs, skipObsoleteHooks, failMissedHook, uninstall];
  for (const part of parts) await part(story, remote);
}

async function rollOut(s: CopiesStory, remote: SiteMachine): Promise<void> {
  await s.until('each site runs the workload', () => s.images() === 'a=1 b=1 c=1');

  remote.cut = 'both';
  s.count('link cut before a rollout');
  await s.until('a silent site is noticed', () => !s.isReady('b'));
  await s.setImage('2');
  await s.until('an offline site is skipped', () => s.images() === 'a=2 b=1 c=2' && s.isRolledOut());
  await s.setImage('missing');
  await s.until('a failed stage halts', () => s.reason() === 'ProgressDeadlineExceeded');
  s.expect('the pods of an offline site stay', s.deployment('web--b').metadata.generation === 1);
  remote.cut = 'none';
  await s.until('a site that returns gets the approved version', () => s.images() === 'a=2 b=2 c=2');
  const spread = s.pods().filter(({ spec }) => spec.containers[0]!.image === 'missing' && spec.nodeName !== 'a');
  s.expect('a failed version stays in its stage', spread.length === 0);

  remote.cut = 'both';
  s.count('link cut in a rollout');
  await s.setImage('3');
  await s.until('a site that goes offline is skipped', () => s.images() === 'a=3 b=2 c=3');
  await s.sleep(2 * DEADLINE_SECONDS * 1_000);
  const commits = () => s.cluster.auditor.history.commits('deployments.apps');
  const { length } = commits();
  remote.cut = 'none';
  await s.until('a site catches up', () => s.images() === 'a=3 b=3 c=3' && s.isRolledOut());
  const originals = commits()
    .slice(length)
    .map(({ object }) => object as Deployment)
    .filter(({ metadata }) => metadata.name === 'web');
  s.expect(
    'an outage fails no rollout',
    originals.every((one) => s.reason(one) !== 'ProgressDeadlineExceeded'),
  );
}

/** The override and the version are valid alone, but together they let no pod be replaced. */
async function failDryRun(s: CopiesStory, remote: SiteMachine): Promise<void> {
  const placement = '/apis/troupe.dev/v1/namespaces/shop/placements/default';
  const rolling = (rollingUpdate: object) => ({ spec: { strategy: { rollingUpdate } } });
  const override = {
    sites: { matchLabels: { [SITE_LABEL]: 'b' } },
    target: { kind: 'Deployment', name: 'web' },
    patch: rolling({ maxSurge: 0 }),
  };
  remote.cut = 'both';
  await s.until('a silent site is noticed', () => !s.isReady('b'));
  await s.write('PATCH', placement, { spec: { overrides: [override] } });
  await s.write('PATCH', `${DEPLOYMENTS}/web`, rolling({ maxUnavailable: 0 }));
  await s.setImage('strict');
  await s.until('a dry run halts no rollout', () => s.images() === 'a=strict b=3 c=strict');
  await s.write('PATCH', placement, { spec: { overrides: null } });
  await s.write('PATCH', `${DEPLOYMENTS}/web`, rolling({ maxUnavailable: '25%' }));
  await s.setImage('3');
  await s.until('the corrected version is approved', () => s.images() === 'a=3 b=3 c=3' && s.isRolledOut());
  remote.cut = 'none';
  await s.until('the site returns', () => s.isReady('b') && s.isRolledOut());
}
