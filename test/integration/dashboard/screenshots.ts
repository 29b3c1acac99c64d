/**
 * Takes screenshots of the dashboard on the example cluster, all in one start of Troupe and Chromium.
 *
 *   node build/test/integration/dashboard/screenshots.js [--out DIR] [--themes light,dark] [--sizes laptop,phone] [--axe] STEP...
 *
 * The cluster starts empty, with the administrator logged in. The steps run in order:
 *
 *   seed, faults          add the example applications, and then their faults
 *   admin, editor         switch to the administrator, or to a user with `edit` in `shop`
 *   /ROUTE                go to a route
 *   click=TEXT            click the button, link, tab or row with that name; `press=KEY` and `type=TEXT` use the keyboard
 *   wait=TEXT             wait for text on the page
 *   stop                  stop the server, to show the disconnected page
 *   run=FILE              call the module's export `run({ cluster, tab, shoot })`
 *   shot=NAME             write NAME-THEME-SIZE.png for each theme and size
 */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import { type DashboardTab, screenSizes, type Theme } from '../../harness/cluster/dashboard-tab.js';
import { exampleNodes, seedApplications, seedFaults } from '../../harness/cluster/example-cluster.js';

const { values, positionals: steps } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: 'build/screenshots' },
    themes: { type: 'string', default: 'light' },
    sizes: { type: 'string', default: 'laptop' },
    axe: { type: 'boolean', default: false },
  },
});
const STEP_TIMEOUT_MS = 30_000;
const SETTLE_MS = 600;
const SETTLE_ROUNDS_MAX = 30;

mkdirSync(values.out, { recursive: true });
const cluster = await DashboardCluster.start(exampleNodes);
let tab: DashboardTab;
try {
  await use(cluster.admin());
  for (const step of steps) {
    await runStep(step).catch((error: Error) => report([error.message], step));
    report(cluster.takeErrors(), step);
  }
} finally {
  await cluster.stop();
}

function report(errors: readonly string[], step: string): void {
  for (const error of errors) console.error(`${step}: ${error}`);
  if (errors.length > 0) process.exitCode = 1;
}

async function use(opening: Promise<DashboardTab>): Promise<void> {
  tab = await opening;
  tab.page.setDefaultTimeout(STEP_TIMEOUT_MS);
}

async function runStep(step: string): Promise<unknown> {
  if (step.startsWith('/')) return tab.go(step);
  const [, verb, text = ''] = /^(\w*)=?(.*)$/s.exec(step)!;
  const { page } = tab;
  const roles = ['button', 'link', 'tab', 'menuitem', 'option', 'checkbox', 'row'] as const;
  const named = roles.map((role) => page.getByRole(role, { name: text, exact: role !== 'row' }));
  const actions: Record<string, () => Promise<unknown>> = {
    seed: () => seedApplications(cluster),
    faults: () => seedFaults(cluster),
    admin: () => use(cluster.admin()),
    editor: () => use(cluster.editor('shop')),
    click: () =>
      named
        .reduce((all, next) => all.or(next))
        .first()
        .click(),
    press: () => page.keyboard.press(text),
    type: () => page.keyboard.type(text),
    wait: () => page.getByText(text).first().waitFor(),
    stop: () => cluster.troupe.stop(),
    run: async () => (await import(pathToFileURL(path.resolve(text)).href)).run({ cluster, tab, shoot }),
    shot: () => shoot(text),
  };
  const action = actions[verb!];
  if (!action) throw new Error('unknown step');
  return action();
}

async function shoot(name: string): Promise<void> {
  for (const size of values.sizes.split(',') as (keyof typeof screenSizes)[]) {
    await tab.page.setViewportSize(screenSizes[size]);
    await settle();
    for (const theme of values.themes.split(',') as Theme[]) {
      await tab.setTheme(theme);
      const file = path.join(values.out, `${name}-${theme}-${size}.png`);
      await tab.page.screenshot({ path: file });
      console.log(file);
    }
  }
  await tab.page.setViewportSize(screenSizes.laptop);
  if (values.axe) report(await tab.accessibilityViolations(), `axe ${name}`);
}

/** Waits until nothing is loading and the number of elements is stable, or gives up. */
async function settle(): Promise<void> {
  const state =
    "document.querySelector('[aria-busy=true], .state-loading') ? Math.random() : document.querySelectorAll('*').length";
  for (let [round, before] = [0, -1]; round < SETTLE_ROUNDS_MAX; round++) {
    const now = await tab.evaluate<number>(state);
    if (now === before) return;
    before = now;
    await pause(SETTLE_MS);
  }
}
