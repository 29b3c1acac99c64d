/**
 * Redis restarts without its latest writes. Exactly those must be lost, and watches that saw them must get an error.
 * `npm run check -- chaos-lost-tail`.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { IssuedOnce } from '../check/issued-once.js';
import type { RunScene } from '../chaos-run.js';
import type { ApiClient, Json } from '../../../../harness/cluster/api-client.js';
import { ItemTraffic, itemsPath, type Written } from './item-traffic.js';
import { type Scenario, usualSize } from './scenario.js';
import { cutAppendFile, frozenReplica, sameBackup, type TailLoss } from './tail-losses.js';
import { deploymentPods, TailPods } from './tail-pods.js';

const tailMs = 1_000;
const recoveryMs = 1_500;
const watchMs = 3_000;

export const lostTail: Scenario = {
  about:
    'truncated append-only file, one backup restored twice, failover to a frozen replica: exactly the latest writes are lost, and watches that saw them get an error',
  size: usualSize,
  traffic: { writers: 0, names: 0, thinkMs: 0 },
  async act(scene) {
    const { traffic, verdict } = scene;
    const issued = new IssuedOnce(verdict);
    const items = new ItemTraffic([traffic.client(0), traffic.client(1)], issued);
    const pods = new TailPods(scene);
    await pods.start();
    const start = (await succeeded(() => traffic.own.request('GET', itemsPath))).body.metadata.resourceVersion;
    items.start();
    try {
      for (const loss of [cutAppendFile, sameBackup, frozenReplica])
        await lose(scene, loss, { items, pods, issued, start });
    } finally {
      await items.stop();
    }
    if (items.expired === 0) verdict.broken('watches that saw lost writes get an error', 'no resumed watch got one');
  },
};

/** The state at the point to which the store is rolled back. */
interface Moment {
  readonly atMs: number;
  readonly kept: readonly Written[];
  readonly deployed: Record<string, unknown>;
  /** The pods bound since that point. */
  readonly ran: Record<string, unknown>;
  /** The pods deleted since that point. */
  readonly deleted: Set<string>;
}

interface Clients {
  readonly items: ItemTraffic;
  readonly pods: TailPods;
  readonly issued: IssuedOnce;
  /** The resourceVersion from before the first item was written. */
  readonly start: string;
}

async function lose(scene: RunScene, { name, times, mark }: TailLoss, clients: Clients): Promise<void> {
  const { items, pods } = clients;
  await pause(recoveryMs);
  const [waiting, deployed] = [await pods.wait(), await deploymentPods(scene)];
  const kept = [...items.written];
  const comeBack = await mark(scene.cluster);
  const atMs = Date.now();
  const [ran] = await Promise.all([pods.run(waiting), pause(tailMs)]);
  const moment: Moment = { atMs, kept, deployed, ran, deleted: new Set() };
  for (let time = 1; time <= times; time++) {
    moment.deleted.add(await pods.deleteOne());
    await scene.diary.during(time === 1 ? name : `${name}, again`, () =>
      goBack(scene, name, comeBack, moment, clients),
    );
    await pause(recoveryMs);
  }
}

async function goBack(
  scene: RunScene,
  name: string,
  comeBack: () => Promise<void>,
  moment: Moment,
  clients: Clients,
): Promise<void> {
  const { diary, beacons } = scene;
  const { items, pods } = clients;
  const endMs = Date.now();
  const tail = items.written.filter(({ startedMs, finishedMs }) => startedMs > moment.atMs && finishedMs < endMs);
  diary.tell(`  ${moment.kept.length} writes before the tail, ${tail.length} in its ${endMs - moment.atMs} ms`);
  await comeBack();
  const backMs = Date.now();
  diary.recovered(name, await beacons.touch());
  const present = await isPrefix(scene, moment, tail, endMs, items);
  await isAbove(scene, clients);
  await watchesAreTold(scene, clients.start, tail, present);
  items.forget(({ name: item, startedMs }) => startedMs < backMs && !present.has(item));
  await pods.judge(moment);
}

/**
 * Checks that every write before the tail is present as acknowledged, that none of the tail is, and that no write in
 * between survives after a lost one.
 */
async function isPrefix(
  { traffic, verdict }: RunScene,
  { kept }: Moment,
  tail: readonly Written[],
  endMs: number,
  items: ItemTraffic,
): Promise<ReadonlyMap<string, string>> {
  const { body } = await succeeded(() => traffic.own.request('GET', itemsPath));
  const present = new Map<string, string>(
    body.items.map(({ metadata }: Json) => [metadata.name, metadata.resourceVersion]),
  );
  const exists = ({ name, resourceVersion }: Written) => present.get(name) === resourceVersion;
  const names = (some: readonly Written[]) => some.map(({ name }) => name).join(', ');
  const lost = kept.filter((written) => !exists(written));
  if (lost.length > 0) verdict.broken('nothing before the tail is lost', names(lost));
  const found = tail.filter((written) => present.has(written.name));
  if (found.length > 0 || tail.length === 0) verdict.broken('the tail is lost', `${names(found)} of ${tail.length}`);
  const inOrder = items.written
    .filter(({ finishedMs }) => finishedMs < endMs)
    .sort((a, b) => (BigInt(a.resourceVersion) < BigInt(b.resourceVersion) ? -1 : 1));
  const firstGone = inOrder.findIndex((written) => !exists(written));
  const after = firstGone < 0 ? [] : inOrder.slice(firstGone).filter(exists);
  if (after.length > 0) verdict.broken('exactly a suffix is lost', `${names(after)} after ${inOrder[firstGone]!.name}`);
  verdict.saw('lists after the loss');
  return present;
}

async function isAbove({ traffic, verdict }: RunScene, { items, issued }: Clients): Promise<void> {
  const { highest } = issued;
  const fresh = await items.one(traffic.own);
  if (BigInt(fresh.resourceVersion) <= highest)
    verdict.broken('resourceVersions only increase', `${fresh.resourceVersion} after ${highest}`);
}

/**
 * A watch that saw lost writes must get 410. Other watches must continue, and show every surviving item and no lost
 * one.
 */
async function watchesAreTold(
  { traffic, verdict }: RunScene,
  start: string,
  tail: readonly Written[],
  present: ReadonlyMap<string, string>,
): Promise<void> {
  const [seen, gone] = [tail.at(-1)!, new Set(tail.map(({ name }) => name))];
  for (const client of [traffic.client(0), traffic.client(1)]) {
    const [told] = await watchFrom(client, seen.resourceVersion);
    if (told?.type !== 'ERROR' || told.object.code !== 410)
      verdict.broken(
        'watches that saw lost writes get an error',
        `a watch from ${seen.resourceVersion} got ${JSON.stringify(told)?.slice(0, 300) ?? 'nothing'}`,
      );
    const events = await watchFrom(client, start);
    const names = new Set(events.filter(({ type }) => type === 'ADDED').map(({ object }) => object.metadata.name));
    const missing = [...present.keys()].filter((name) => name.startsWith('item-') && !names.has(name));
    const surplus = [...gone].filter((name) => names.has(name));
    const error = events.find(({ type }) => type === 'ERROR');
    if (error || missing.length > 0 || surplus.length > 0)
      verdict.broken(
        'other watches continue',
        `from ${start}: ${JSON.stringify(error?.object ?? {})}, ${missing.length} missing, ${surplus.length} that are gone`,
      );
    verdict.saw('watches after the loss');
  }
}

async function watchFrom(client: ApiClient, resourceVersion: string): Promise<{ type: string; object: Json }[]> {
  const events: { type: string; object: Json }[] = [];
  const end = AbortSignal.timeout(watchMs);
  const answer = await client.watch(
    `${itemsPath}?watch=true&resourceVersion=${resourceVersion}`,
    (event) => events.push(event),
    end,
  );
  if (answer.kind === 'answered' && answer.code !== 200) events.push({ type: 'ERROR', object: answer.body });
  return events;
}
