/** Runs CronJobs for several minutes and checks what the Kubernetes conformance tests require. */
import test from 'ava';
import { JobStage, podTemplate } from '../job/job-stage.js';

const CRON_JOBS = '/apis/batch/v1/namespaces/default/cronjobs';

for (const [what, spec, active] of [
  ['Allow: a Job starts every minute, alongside the running ones', { concurrencyPolicy: 'Allow' }, 3],
  ['Forbid: no Job starts while another runs', { concurrencyPolicy: 'Forbid' }, 1],
  ['Replace: each Job replaces the previous one', { concurrencyPolicy: 'Replace' }, 1],
  ['a suspended CronJob creates no Jobs', { suspend: true }, 0],
] as const) {
  test(what, async (t) => {
    const stage = await JobStage.start(t, () => undefined, 'cronjob-controller', 'generic-garbage-collector');
    const { clock } = stage.api.stage;
    const jobTemplate = { spec: { template: podTemplate() } };
    await stage.api.ok('POST', CRON_JOBS, {
      metadata: { name: 'tick' },
      spec: { schedule: '*/1 * * * ?', jobTemplate, ...spec },
    });
    const endMs = clock.now() + 3 * 60_000 + 10_000;
    const names = new Set<string>();
    await stage.until(async () => {
      const { items } = await stage.api.ok('GET', '/apis/batch/v1/namespaces/default/jobs');
      for (const { metadata } of items) names.add(metadata.name);
      return clock.now() > endMs;
    }, 5_000);
    const { status } = await stage.api.ok('GET', `${CRON_JOBS}/tick`);
    t.is(status.active?.length ?? 0, active);
    t.is(names.size, 'concurrencyPolicy' in spec && spec.concurrencyPolicy === 'Replace' ? 3 : active);
  });
}
