/** Shares one Troupe and one Chromium between the tests of a file. A test fails if one of its tabs logged an error. */
import test, { type ExecutionContext } from 'ava';
import { DashboardCluster, type DashboardClusterOptions } from './dashboard-cluster.js';
import { findServer } from '../programs/debian-binary.js';
import { ensureTestImage, findDocker } from './images.js';

export type OnDashboard = (
  title: string,
  body: (t: ExecutionContext, cluster: DashboardCluster) => Promise<void>,
) => void;

/**
 * Starts both before the file's first test, runs `prepare`, and removes both after the last. The tests run in order. If
 * a requirement is missing, they are skipped with the reason in their titles.
 */
export async function onDashboard(
  options: DashboardClusterOptions = {},
  prepare?: (cluster: DashboardCluster) => Promise<void>,
): Promise<OnDashboard> {
  const why = await findSkipReason(options);
  if (why) return (title, body) => test.skip(`${title} (skipped: ${why})`, body as never);
  let cluster: DashboardCluster | undefined;
  test.before(async () => {
    cluster = await DashboardCluster.start(options);
    await prepare?.(cluster);
  });
  test.after.always(() => cluster?.stop());
  return (title, body) =>
    test.serial(title, async (t) => {
      try {
        await body(t, cluster!);
      } finally {
        t.deepEqual(cluster!.takeErrors(), [], 'the page logged errors');
      }
    });
}

async function findSkipReason({ runtime }: DashboardClusterOptions): Promise<string | undefined> {
  const chromium = findServer('chromium');
  if (chromium.binary === undefined) return chromium.why;
  if (runtime !== 'docker') return undefined;
  const found = await findDocker();
  if (!found.docker) return found.why;
  await ensureTestImage(found.docker);
  return undefined;
}
