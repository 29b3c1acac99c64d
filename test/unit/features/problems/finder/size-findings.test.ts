import test, { type ExecutionContext } from 'ava';
import { nodeStreamSubject } from '../../../../../bus/subjects.js';
import { sources } from '../../../../../features/backups/snapshot/perl/sources.mjs';
import { nameLargestClaims } from '../../../../../features/problems/finder/largest-claims.js';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import {
  findTooLarge,
  type MeasuredClaim,
  PAUSE_FILES_MAX,
} from '../../../../../features/problems/finder/size-findings.js';
import { serveQuery } from '../../../../../node-agent/node/node-queries.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import type { NodeQueryOpen } from '../../../../../schemas/messages/node-queries.js';
import type { PersistentVolumeClaim } from '../../../../../schemas/meta/object.js';
import type { Problem } from '../../../../../schemas/problems/problem.js';
import { clientOf, createBuiltInClaim } from '../../../../harness/stage/built-in-claims.js';
import { namespaces, startStage } from '../../../../harness/stage/stage.js';

const GIB = 2 ** 30;
const used = (gibibytes: number) => ({ bytes: gibibytes * GIB, files: 1, time: '2026-01-01T00:00:00Z' });
const sized = (name: string, gibibytes: number) => ({
  kind: 'volume',
  volume: `pv-${name}`,
  size: { used: used(gibibytes) },
});

async function start(t: ExecutionContext, diskPressure = 'False') {
  const stage = await startStage();
  const { controlPlane, clock, container, bus } = stage;
  t.teardown(() => controlPlane.stop());
  const conditions = [
    { type: 'Ready', status: 'True' },
    { type: 'DiskPressure', status: diskPressure, message: 'low' },
  ];
  await controlPlane.ensure([
    ...namespaces('shop', 'bank'),
    { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' }, status: { conditions } },
  ]);
  const node = { items: [] as unknown[] };
  bus.serveStreams(nodeStreamSubject('n'), (open, stream) => {
    void serveQuery({ 'volume-usage': (_, send) => send(node.items) }, open as NodeQueryOpen, stream);
  });
  const finder = new ProblemFinder({ caches: controlPlane.caches, kinds: container.resolve(KindCatalog), clock, bus });
  /** With `team`, for a user who may read only that namespace. */
  const find = async (reason: string, team?: string): Promise<Problem[]> => {
    const { problems } = await finder.find({ mayList: async (_, namespace) => !team || namespace === team });
    return problems.map(({ problem }) => problem).filter((problem) => problem.reason === reason);
  };
  return { stage, node, find };
}

test('a claim above its request is a problem, unless a stack chose the request or the size is unknown', async (t) => {
  const { stage, node, find } = await start(t);
  const ofStack = { labels: { 'stack.troupe.dev/name': 'shop' } };
  await createBuiltInClaim(stage, 'shop/over');
  await createBuiltInClaim(stage, 'shop/within', '5Gi');
  await createBuiltInClaim(stage, 'shop/unknown');
  await createBuiltInClaim(stage, 'shop/stack-default', '1Gi', ofStack);
  await createBuiltInClaim(stage, 'shop/stack-chosen', '2Gi', ofStack);
  node.items = ['over', 'within', 'stack-default', 'stack-chosen'].map((name) => sized(name, 3));
  node.items.push({ kind: 'volume', volume: 'pv-unknown', size: { used: { bytes: 'many' } } });
  const problems = await find('ClaimOverRequest');
  t.deepEqual(
    problems.map(({ owner }) => owner.name),
    ['over', 'stack-chosen'],
  );
  t.regex(problems[0]!.cause, /uses 3 GiB, but requests 1Gi/);
  t.deepEqual(await find('ClaimOverRequest', 'bank'), []);
});

test("disk pressure names the largest claims, and a pod's advice only those of its namespace", async (t) => {
  const { stage, node, find } = await start(t, 'True');
  for (const key of ['shop/small', 'shop/db', 'bank/ledger']) await createBuiltInClaim(stage, key);
  node.items = [sized('small', 1), sized('db', 2), sized('ledger', 9)];
  const client = clientOf(stage);
  await stage.controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace: 'shop', name: 'default' } },
  ]);
  const spec = { nodeName: 'n', containers: [{ name: 'db', image: 'db' }] };
  const { stored } = await client.create('pods', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'shop', name: 'db' },
    spec,
  });
  const evicted = { phase: 'Failed', reason: 'Evicted', message: 'The node was low on resource: ephemeral-storage.' };
  await client.updateStatus('pods', 'shop/db', stored.object.metadata.uid, ({ status }) => ({ ...status, ...evicted }));
  const [pressure] = await find('NodePressure');
  t.regex(pressure!.cause, /largest claims: bank\/ledger \(9 GiB\), shop\/db \(2 GiB\), shop\/small \(1 GiB\)\.$/);
  for (const team of [undefined, 'shop']) {
    const [failed] = await find('PodFailed', team);
    t.regex(failed!.advice, /^Free disk space on node n\..* there: shop\/db \(2 GiB\), shop\/small \(1 GiB\)\.$/);
  }
});

test('a claim that a controller deleted is a problem of its namespace until it leaves the trash', async (t) => {
  const { stage, node, find } = await start(t);
  const namespaceUid = (await clientOf(stage).read('namespaces', 'shop'))!.object.metadata.uid;
  const cause = { reason: 'DeletedByController', controller: 'garbage-collector' };
  const lost = {
    ...cause,
    namespace: 'shop',
    namespaceUid,
    claim: 'db',
    volume: 'v',
    deletedAt: '',
    remainingSeconds: 7_200,
  };
  node.items = [
    { kind: 'lost', lost: { ...lost, used: used(2) } },
    { kind: 'lost', lost: { ...lost, claim: 'of-earlier-namespace', namespaceUid: 'earlier' } },
  ];
  const [problem, ...others] = await find('ClaimInTrash', 'shop');
  t.deepEqual([problem!.command, others], ['troupe volume undelete shop/db --volume v', []]);
  t.regex(
    problem!.cause,
    /by a controller \(garbage-collector\)\. Node n will erase its 2 GiB of data at about 2026-01-01T02:00/,
  );
  t.deepEqual(await find('ClaimInTrash', 'bank'), []);
  node.items = [null];
  await stage.clock.advance(5_000);
  t.is((await find('ClaimInTrash')).length, 1, 'a failed query ends no problem');
  node.items = [];
  await stage.clock.advance(5_000);
  t.deepEqual(await find('ClaimInTrash'), []);
});

function measured(name: string, gibibytes: number, files = 1, method = 'Pause'): MeasuredClaim {
  const metadata = { namespace: 'shop', name, annotations: { 'backup.troupe.dev/method': method } };
  const claim = { metadata } as unknown as PersistentVolumeClaim;
  return { claim, node: 'n', used: { bytes: gibibytes * GIB, files }, spare: { bytes: 10 * GIB, files: 1e7 } };
}
const warningOf = (own: MeasuredClaim, ...partners: MeasuredClaim[]): string =>
  findTooLarge(own, partners, 0)[0]?.cause ?? '';

test('a claim is reported before a second copy no longer fits, together with the others of its pod', (t) => {
  t.is(warningOf(measured('db', 6)), '');
  t.regex(warningOf(measured('db', 7)), /holds 7 GiB.*can spare 10 GiB.*backup.*will soon not fit/);
  t.regex(warningOf(measured('db', 11, 1, 'Live')), /A restore needs a second copy, which does not fit/);
  t.is(warningOf(measured('db', 11, 1, 'Skip')), '');
  t.regex(warningOf(measured('db', 6), measured('wal', 2)), /^Together with wal .* holds 8 GiB/);
  t.is(warningOf(measured('wal', 2), measured('db', 6)), '');
});

test('a pod that a full store refuses is not blamed on its template', (t) => {
  const object = { kind: 'StatefulSet', namespace: 'shop', name: 'db' };
  const finding = { reason: 'CreateFailed', sinceMs: 0, cause: '', advice: 'Correct the pod template.' } as const;
  const adviceFor = (event: string): string =>
    nameLargestClaims({ finding, object, owner: object, event, command: '' }, [measured('db', 2)], new Set()).finding
      .advice;
  t.regex(adviceFor('the store is full: delete objects or free disk space'), /^Free space .* shop\/db \(2 GiB\)\.$/);
  t.is(adviceFor('exceeded quota'), finding.advice);
});

test('a claim is reported before it has more files than Pause copies', (t) => {
  t.regex(warningOf(measured('mail', 1, 1_700_000)), /holds 1,700,000 files.*fails above 2,000,000 files/);
  t.is(warningOf(measured('mail', 1, 1_700_000, 'Live')), '');
  const [, limit = ''] = /ENTRIES_MAX => ([\d_]+)/.exec(sources['copy-volumes.pl']) ?? [];
  t.is(Number(limit.replaceAll('_', '')), PAUSE_FILES_MAX);
});
