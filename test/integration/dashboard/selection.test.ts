/** Actions change exactly the objects that the page showed as selected, and that the user confirmed. */
import type { Locator } from 'playwright-core';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { deadlineFor, eventually } from '../../harness/deadlines.js';
import { aNamespace, aWorkload } from '../../harness/fixtures/example-applications.js';
import { sized, testSeed } from '../../harness/test-size.js';
import { button, details, loseResponses } from './page-parts.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
const ROW_PX = 32;
/** More than the table loads at once. */
const LARGE_GROUP = 250;
const ROUNDS = sized({ short: 4, long: 60 });
const STEPS = 10;

/** Returns the names of the ticked rows, from the top of the table to its bottom. */
const READ_TICKED_ROWS = `(async () => {
  const [grid, names] = [document.querySelector('[role=grid]'), new Set()];
  const frames = () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
  for (let top = 0; top < grid.scrollHeight; top += grid.clientHeight) {
    grid.scrollTop = top;
    do await frames(); while (grid.querySelector('.virtual-placeholder'));
    for (const row of grid.querySelectorAll('[role=row]:has(input:checked) .resources-name')) names.add(row.textContent);
  }
  return [...names].sort();
})()`;

const DISMISS_TOASTS = "document.querySelectorAll('.toast button').forEach((dismiss) => dismiss.click())";

/** The administrator's tab, whose streams can be held back, and another client that changes the same Deployments. */
class Scene {
  tab!: DashboardTab;
  #held: (() => void)[] | undefined;

  constructor(private readonly cluster: DashboardCluster) {}

  async open(): Promise<void> {
    this.tab = await this.cluster.newTab();
    await this.tab.page.routeWebSocket(/streams/, (socket) =>
      socket.connectToServer().onMessage((message) => {
        const deliver = (): void => socket.send(message);
        if (this.#held) this.#held.push(deliver);
        else deliver();
      }),
    );
    await this.tab.logIn(await this.cluster.link());
  }

  holdReplies(): void {
    this.#held ??= [];
  }

  releaseReplies(): void {
    for (const deliver of this.#held ?? []) deliver();
    this.#held = undefined;
  }

  async put(group: string, ...names: string[]): Promise<void> {
    const workloads = names.map((name) => aWorkload('shop', name, { replicas: 0 }));
    await this.cluster.apply(
      ...workloads.map((each) => ({ ...each, metadata: { ...each.metadata, labels: { group } } })),
    );
  }

  async remove(name: string): Promise<void> {
    await this.cluster.api('DELETE', `${DEPLOYMENTS}/${name}`);
  }

  async replace(group: string, name: string): Promise<void> {
    await this.remove(name);
    await this.put(group, name);
  }

  async list(group = ''): Promise<KubeObject[]> {
    return (await this.cluster.get(`${DEPLOYMENTS}?labelSelector=${group && `group%3D${group}`}`)).items;
  }

  async namesIn(group: string): Promise<string[]> {
    return (await this.list(group)).map(({ metadata }) => metadata.name);
  }

  /** Starts with a new table, which has no selection. */
  async show(group: string): Promise<void> {
    await this.tab.go('/cluster');
    await this.tab.page.getByRole('grid').waitFor({ state: 'detached' });
    await this.tab.go(`/resources/deployments.apps?filter=group%3D${group}`);
    await this.tab.page.getByRole('grid').waitFor();
  }

  async filterBy(group: string): Promise<void> {
    await this.tab.page.getByRole('searchbox', { name: 'Filter Deployments' }).fill(`group=${group}`);
    await this.tab.page.waitForURL(({ searchParams }) => searchParams.get('filter') === `group=${group}`);
  }

  async scrollTo(row: number): Promise<void> {
    await this.tab.evaluate(`document.querySelector('[role=grid]').scrollTop = ${row * ROW_PX}`);
  }

  get selectAll(): Locator {
    return this.tab.page.getByRole('columnheader').getByRole('checkbox');
  }

  get dialog(): Locator {
    return this.tab.page.getByRole('dialog');
  }

  checkboxOf(name: string): Locator {
    return this.tab.page.getByRole('gridcell', { name: `Select shop/${name}`, exact: true });
  }

  waitForText(text: string | RegExp): Promise<void> {
    return this.tab.page.getByText(text).last().waitFor();
  }

  waitForSelected(count: number): Promise<void> {
    return this.waitForText(count === 0 ? /^\d+ Deployments?$/ : new RegExp(`^${count} selected$`));
  }

  /** Returns the button that confirms. */
  async ask(action: string, within = this.tab.page.getByRole('group', { name: 'Selected rows' })): Promise<Locator> {
    await this.tab.evaluate(DISMISS_TOASTS);
    await button(within, action).click();
    await button(this.dialog, action).waitFor();
    return button(this.dialog, action);
  }

  async confirm(confirming: Locator): Promise<void> {
    await confirming.click();
    await this.dialog.waitFor({ state: 'detached', timeout: deadlineFor() });
  }
}

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${String(index).padStart(3, '0')}`);

const restartOf = ({ spec }: KubeObject): string | undefined =>
  spec.template.metadata.annotations?.['kubectl.kubernetes.io/restartedAt'];

let scene: Scene;

const on = await onDashboard({ nodes: 1 }, async (cluster) => {
  scene = new Scene(cluster);
  await cluster.apply(aNamespace('shop'));
  await Promise.all([scene.open(), scene.put('large', ...numbered('large', LARGE_GROUP))]);
});

on("the previous filter's rows cannot be selected while the new ones load", async (t) => {
  await scene.put('db', 'db-1', 'db-2');
  await scene.show('large');
  scene.holdReplies();
  await scene.filterBy('db');
  await scene.selectAll.click({ force: true });
  await scene.checkboxOf('large-000').click({ force: true });
  scene.releaseReplies();
  await scene.waitForText('2 Deployments');
  t.is(await scene.tab.page.getByRole('group', { name: 'Selected rows' }).count(), 0);
});

on('a row that leaves the filter or is replaced is no longer selected, and is not deleted', async (t) => {
  await scene.put('web', 'web-1', 'web-2', 'web-3', 'web-4', 'web-5');
  await scene.show('web');
  await scene.selectAll.click();
  await scene.waitForSelected(5);
  await scene.put('moved', 'web-1');
  await scene.replace('web', 'web-2');
  await scene.waitForSelected(3);
  const confirming = await scene.ask('Delete');
  await scene.put('moved', 'web-3');
  await scene.replace('web', 'web-4');
  await scene.confirm(confirming);
  await scene.waitForText('1 of 3 objects deleted; 2 skipped');
  t.deepEqual(await scene.namesIn('web'), ['web-2', 'web-4']);
  t.deepEqual(await scene.namesIn('moved'), ['web-1', 'web-3']);
  t.deepEqual(await scene.tab.accessibilityViolations(), []);
});

on('Shift-click selects a range whose start is no longer loaded, and rows out of sight still leave it', async (t) => {
  await scene.show('large');
  await scene.checkboxOf('large-000').click();
  await scene.scrollTo(195);
  await scene.checkboxOf('large-205').waitFor();
  await scene.checkboxOf('large-198').click({ modifiers: ['Shift'] });
  await scene.waitForSelected(199);
  await scene.put('moved', 'large-001');
  await scene.waitForSelected(198);
  await scene.tab.page.mouse.move(0, 0);
  const expected = numbered('large', 199).filter((name) => name !== 'large-001');
  t.deepEqual(await scene.tab.evaluate(READ_TICKED_ROWS), expected);
});

for (const action of ['Delete', 'Restart'])
  on(`Cancel stops a bulk ${action.toLowerCase()}, and says how much was done`, async (t) => {
    const { page } = scene.tab;
    const group = action.toLowerCase();
    await scene.put(group, ...numbered(group, 6));
    await scene.show(group);
    await scene.selectAll.click();
    const confirming = await scene.ask(action);
    await page.route(`**/deployments/${group}-002*`, async (route) => {
      await button(scene.dialog, 'Cancel').click();
      await route.fallback();
    });
    await scene.confirm(confirming);
    await scene.waitForText(/^3 of 6 objects (deleted|restarted); 3 cancelled\.$/);
    const untouched = (await scene.list(group)).filter((each) => !restartOf(each)).map(({ metadata }) => metadata.name);
    t.deepEqual(untouched, numbered(group, 6).slice(3));
    await page.unrouteAll();
  });

for (const action of ['Scale', 'Restart', 'Delete'])
  on(`${action} in the details spares an object that took over the name after the dialog opened`, async (t) => {
    await scene.put('single', 'single');
    await scene.tab.go('/cluster?details=deployments.apps/shop/single');
    const confirming = await scene.ask(action, details(scene.tab));
    if (action === 'Scale') await scene.dialog.getByRole('spinbutton').fill('1');
    await scene.replace('single', 'single');
    await confirming.click();
    await scene.waitForText(action === 'Delete' ? '0 of 1 object deleted' : 'single was deleted or replaced');
    t.like(await scene.list('single'), [{ metadata: { generation: 1 } }]);
    if (action !== 'Delete') await button(scene.dialog, 'Cancel').click();
  });

on(
  'a deletion whose response is lost succeeds, and a restart without any response has an unknown result',
  async (t) => {
    const { page } = scene.tab;
    await scene.put('lost', 'lost');
    await scene.tab.go('/cluster?details=deployments.apps/shop/lost');
    await loseResponses(page, 'PATCH', Number.POSITIVE_INFINITY);
    await (await scene.ask('Restart', details(scene.tab))).click();
    await scene.dialog.getByText('The result is unknown').waitFor();
    t.deepEqual(await scene.tab.accessibilityViolations(), []);
    await button(scene.dialog, 'Cancel').click();
    await loseResponses(page, 'DELETE');
    await scene.confirm(await scene.ask('Delete', details(scene.tab)));
    await scene.waitForText('Deleted Deployment lost');
    t.deepEqual(await scene.list('lost'), []);
    await page.unrouteAll();
  },
);

/** A user and a colleague who act at random. */
class RandomSession {
  group = 'large';

  constructor(private readonly random: SeededRandom) {}

  pick<T>(items: readonly T[]): T {
    return this.random.pick(items);
  }

  async step(): Promise<void> {
    const click = (): Promise<void> => this.clickRow([]);
    const change = async (): Promise<void> => this.changeAsColleague(await this.nameNearSelection());
    const steps = [
      click,
      click,
      change,
      change,
      () => this.clickRow(['Shift']),
      () => scene.selectAll.click({ force: true }),
      () => scene.scrollTo(this.pick([0, 30, 120, 190, 240])),
      () => scene.filterBy((this.group = this.pick(['large', 'large', 'small']))),
      async () => scene.holdReplies(),
      async () => scene.releaseReplies(),
    ];
    await this.pick(steps)();
  }

  /** Filters and Select all often leave nothing selected. This adds a range, of which the colleague changes a row. */
  async selectMore(): Promise<void> {
    await this.clickRow([]);
    await this.clickRow(['Shift']);
    await this.changeAsColleague(await this.nameNearSelection());
  }

  /** Clicks at a place, as a user does, whatever row is there by now. */
  async clickRow(modifiers: 'Shift'[]): Promise<void> {
    const position = { x: 20, y: (this.pick([1, 2, 4, 7, 11]) + 0.5) * ROW_PX };
    await scene.tab.page.getByRole('grid').click({ position, modifiers, force: true });
  }

  async nameNearSelection(): Promise<string> {
    const ticked = await scene.tab.page.locator('[aria-selected=true] .resources-name').allTextContents();
    return this.pick(ticked.length > 0 ? ticked : await scene.namesIn(this.group));
  }

  changeAsColleague(name: string): Promise<void> {
    return this.pick([
      () => scene.put('moved', name),
      () => scene.remove(name),
      () => scene.replace(this.group, name),
    ])();
  }

  /** Lets the page catch up, and returns the ticked rows, of which there is at least one. */
  async readSelection(round: number): Promise<string[]> {
    const marker = `a-${999 - round}`;
    scene.releaseReplies();
    await scene.tab.page.mouse.move(0, 0);
    await scene.put(this.group, marker);
    await scene.scrollTo(0);
    await scene.checkboxOf(marker).click();
    await scene.tab.page.mouse.move(0, 0);
    return eventually(async () => {
      const ticked = await scene.tab.evaluate<string[]>(READ_TICKED_ROWS);
      const footer = await scene.tab.page.locator('.resources-footer [role=status]').textContent();
      if (footer !== `${ticked.length} selected`) throw new Error(`${ticked.length} rows are ticked above "${footer}"`);
      return ticked;
    });
  }
}

on(`after random use, exactly the ticked rows are deleted or restarted (seed ${testSeed})`, async (t) => {
  const session = new RandomSession(new SeededRandom(testSeed));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [group, count] of Object.entries({ large: LARGE_GROUP, small: 20 })) {
      const existing = new Set(await scene.namesIn(group));
      await scene.put(group, ...numbered(group, count).filter((name) => !existing.has(name)));
    }
    await scene.show(session.group);
    for (let step = 0; step < STEPS; step++) await session.step();
    await session.selectMore();
    const ticked = await session.readSelection(round);
    const action = round % 2 === 0 ? 'Delete' : 'Restart';
    t.log(`${action} with ${ticked.length} ticked`);
    const confirming = await scene.ask(action);
    const changedLate = session.pick(ticked);
    await session.changeAsColleague(changedLate);
    const before = await scene.list();
    await scene.confirm(confirming);
    const after = new Map((await scene.list()).map((each) => [each.metadata.uid, each]));
    const affected = before.filter((each) => {
      const now = after.get(each.metadata.uid);
      return !now || restartOf(now) !== restartOf(each);
    });
    t.deepEqual(
      affected.map(({ metadata }) => metadata.name).sort(),
      ticked.filter((name) => name !== changedLate),
      `round ${round}`,
    );
  }
});
