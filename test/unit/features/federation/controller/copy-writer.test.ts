import test from 'ava';
import { Renderer } from '../../../../../features/federation/controller/objects/renderer.js';
import { RemovalPace } from '../../../../../features/federation/controller/removal-pace.js';
import type { CopyState } from '../../../../../features/federation/controller/sites/copy-plan.js';
import { copyOf } from '../../../../../features/federation/controller/sites/copy-view.js';
import { copyWorkload } from '../../../../../features/federation/controller/sites/copy-workload.js';
import { CopyWriter, wantedCopyOf } from '../../../../../features/federation/controller/sites/copy-writer.js';
import type { ResourceClient } from '../../../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../../../schemas/errors.js';
import { kindByType } from '../../../../../schemas/kind-registry.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

type Plan = Parameters<CopyWriter['plan']>;

const type = 'deployments.apps';
const labels = { app: 'web' };
const object = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { namespace: 'shop', name: 'web', uid: 'original' },
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers: [] } } },
};
const source = { type, object } as unknown as Plan[0];
const rendered = { manifest: object, revision: '1' };

const targetWith = (replicas: number) =>
  ({ site: 'b', rendered, replicas, nameInSite: (_: string, name: string) => name, isDryRun: true }) as Plan[1];

/** An offline site's copy has one replica, and the API answers each change with `error`, if that is set. */
function offlineSite() {
  const clock = new ManualClock();
  const writer = new CopyWriter(clock);
  const stored = wantedCopyOf(source, targetWith(1), targetWith(1).rendered!);
  const api = { error: undefined as StatusError | undefined, requests: [] as unknown[] };
  const client = {
    read: async () => ({ object: stored }),
    async replace(_: string, next: typeof stored, options: object) {
      api.requests.push([next['spec'].replicas, options]);
      if (api.error) throw api.error;
      return { stored: { object: next } };
    },
  } as unknown as ResourceClient;
  const scaleTo = async (replicas: number) =>
    writer.plan(source, targetWith(replicas), copyOf(type, stored), 0)?.(client);
  return { clock, writer, api, scaleTo };
}

test("each new count of an offline site's replicas gets one dry run", async (t) => {
  const { writer, api, scaleTo } = offlineSite();
  for (const replicas of [1, 2, 2]) await scaleTo(replicas);
  t.deepEqual(api.requests, [[2, { dryRun: true }]]);
  api.error = new StatusError(403, 'Forbidden', 'too many');
  await scaleTo(9);
  t.deepEqual(writer.rejectionIn('b'), { revision: '1', message: 'too many' });
  await scaleTo(1);
  t.is(writer.rejectionIn('b'), undefined);
});

test('a dry run that fails at a webhook is reported, and repeated after a delay', async (t) => {
  const { clock, writer, api, scaleTo } = offlineSite();
  api.error = new StatusError(500, 'InternalError', 'failed calling webhook');
  await scaleTo(2);
  api.error = undefined;
  await scaleTo(2);
  t.is(writer.rejectionIn('b')?.message, 'failed calling webhook');
  clock.jump(writer.retryMsOf(['b']));
  await scaleTo(2);
  t.is(writer.rejectionIn('b'), undefined);
});

const creationTimestamp = '2026-01-01T00:00:00Z';

/** Reconciles a new workload whose only site is offline, and rejects its copy. */
async function copyToOfflineSite(workloadType: string, manifest: typeof object, deferred: object[] = []) {
  const clock = new ManualClock();
  const kind = kindByType(workloadType)!;
  const original = { ...manifest, metadata: { ...manifest.metadata, creationTimestamp } };
  const state = {
    source: { type: workloadType, kind, namespace: 'shop', name: 'web', manifest, object: original },
    scope: {
      placements: [{ metadata: { name: 'default' }, spec: { sites: {} } }],
      members: new Map([['b', { name: 'b', labels: {}, isActive: false }]]),
    },
    renderer: new Renderer(kind, { manifest, overrides: [] }),
    copies: new Map(),
    writer: new CopyWriter(clock),
    pace: new RemovalPace(clock),
    views: { has: () => false, get: () => undefined, by: () => [], deferredIn: () => deferred },
  } as unknown as CopyState;
  const requests: unknown[] = [];
  const client = {
    async create(created: string, { metadata }: typeof object, options: object) {
      if (created !== workloadType) return; // The original's ReplicaSet.
      requests.push([metadata.name, options]);
      throw new StatusError(403, 'Forbidden', 'denied');
    },
    replace: async () => {},
  } as unknown as ResourceClient;
  const { problems } = await copyWorkload(state, client, clock);
  return { requests, problem: problems[0] };
}

const rejectedDryRun = {
  requests: [['web--b', { dryRun: true }]],
  problem: { reason: 'ApplyFailed', message: 'rejected by b: denied' },
};

test("an offline site's rejection is reported while a deferred hook holds back the version", async (t) => {
  const hook = { key: 'shop/migrate--b', object: {}, deferral: { creationTimestamp, isBlocking: true } };
  t.deepEqual(await copyToOfflineSite(type, object, [hook]), rejectedDryRun);
});

test("an offline site's rejection is reported for a new StatefulSet that deletes its claims", async (t) => {
  const spec = {
    ...object.spec,
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }],
  };
  t.deepEqual(await copyToOfflineSite('statefulsets.apps', { ...object, kind: 'StatefulSet', spec }), rejectedDryRun);
});
