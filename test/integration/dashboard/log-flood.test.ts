/**
 * Part of `npm run check -- dashboard-logs`: real containers write 5,000 lines a second into an open log viewer. It
 * also covers the charts, because simulated nodes record no usage.
 */
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aNamespace, aWorkload } from '../../harness/fixtures/example-applications.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

const TITLE = 'a flooded log stays small, stands still for a reader and survives a restart, and its pods have charts';
const LINES = 100_000;
/** Each of two pods writes 500 numbered lines five times a second. */
const WRITER = String.raw`i=0; while :; do sleep 0.2 & awk -v i=$i 'BEGIN { for (n = i; n < i + 500; n++) printf "\033[32mINFO\033[0m line %d GET /products?page=7 took 12ms for a client at 192.0.2.1\n", n }'; i=$((i + 500)); wait; done`;

if (process.env['TROUPE_TEST_LONG'] !== '1')
  test.skip(`${TITLE} (skipped: run npm run check -- dashboard-logs)`, () => {});
else
  (await onDashboard({ runtime: 'docker' }))(TITLE, async (t, cluster) => {
    const container = { image: TEST_IMAGE, command: ['sh', '-c', WRITER.replaceAll('$(', '$$$$(')], resources: {} };
    await cluster.apply(aNamespace('shop'));
    const tab = await cluster.editor('shop');
    const { page } = tab;
    await rollOut(cluster, aWorkload('shop', 'flood', { container }));
    await tab.go('/applications/shop/flood?tab=logs');
    const log = page.getByRole('log');
    const received = async () => Number(await log.locator('[data-row]').last().getAttribute('data-row'));
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    const measure = async () => {
      const { metrics } = await session.send('Performance.getMetrics');
      return {
        ...Object.fromEntries(metrics.map(({ name, value }) => [name, value])),
        lines: await received(),
      } as Record<string, number>;
    };
    const before = await measure();
    await until(received, (count) => count > before['lines']! + LINES, 60_000);
    const after = await measure();
    await session.send('HeapProfiler.collectGarbage');
    const heapMb = (await measure())['JSHeapUsedSize']! / 1e6;
    const [lines, seconds, busy] = ['lines', 'Timestamp', 'TaskDuration'].map((name) => after[name]! - before[name]!);
    t.log(
      `${Math.round(lines! / seconds!)} lines/s, ${Math.round((5e6 * busy!) / lines!)} ms of the page's thread per 5,000 lines, heap ${Math.round(heapMb)} MB`,
    );
    t.true(heapMb < 60);
    t.true((await log.locator('[data-row]').count()) <= 300);

    await tab.pressOn(log, 'Home');
    const follow = page.getByRole('button', { name: /^Follow \(\d+,\d+ new lines\)/ });
    await follow.waitFor();
    const [shown, waiting] = [await log.innerText(), await follow.innerText()];
    await until(
      () => follow.innerText(),
      (text) => text !== waiting,
    );
    t.is(await log.innerText(), shown);
    for (let step = 0; step < 20; step++) await log.hover().then(() => page.mouse.wheel(0, 600));
    t.not(await log.innerText(), shown, 'scrolling down reaches rows beyond the first window');
    await page.keyboard.press('End');

    // Every 1,000th line of each pod must be there once, although the server restarts while the pods write.
    await page.getByRole('checkbox', { name: 'Regex' }).check();
    await page.getByRole('searchbox', { name: 'Search logs' }).fill(String.raw`line \d+000 `);
    const numbers = async () => {
      const rows = [...(await log.innerText()).matchAll(/(flood-\w+)\s+INFO line (\d+)/g)];
      return [...Map.groupBy(rows, ([, pod]) => pod).values()].map((own) => own.map(([, , number]) => Number(number)));
    };
    const newest = (pods: number[][]) => Math.min(...pods.map((own) => own.at(-1)!));
    const last = newest(
      await until(numbers, (pods) => pods.length === 2 && pods.flat().every((number) => number % 1_000 === 0)),
    );
    await cluster.troupe.restartGateway();
    for (const own of await until(numbers, (pods) => newest(pods) > last + 20_000, 60_000))
      t.deepEqual(
        own,
        own.map((_, at) => own[0]! + 1_000 * at),
      );

    await tab.go('/applications/shop/flood?tab=metrics');
    t.regex(await page.getByRole('table', { name: 'Peak memory' }).innerText(), /flood-\S+\s+[\d.]+ [KM]iB/);
    t.is(await page.getByRole('img', { name: 'CPU over time' }).locator('canvas').count(), 1);
    t.deepEqual(await tab.accessibilityViolations(), []);
  });
