import test from 'ava';
import { createAlertPoster } from '../../../../../features/problems/alerts/alert-poster.js';
import {
  ProblemFinder,
  type ProblemFinderDependencies,
} from '../../../../../features/problems/finder/problem-finder.js';
import { annotateExposure } from '../../../../../migrations/readers/schemas/backups/exposed-credentials.js';
import { CONTROL_PLANE_LABEL } from '../../../../../schemas/kinds/core/node-labels.js';
import type { Secret } from '../../../../../schemas/meta/object.js';
import type { AlertReceiver } from '../../../../../schemas/monitoring/alert-receiver.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const START = '2026-03-01T03:00:00Z';

const anEntry = (kind: string, namespace: string | undefined, name: string, rest: object = {}) => {
  const metadata = { namespace, name, uid: name, creationTimestamp: START };
  return { ...metadata, ties: metadata, object: { kind, metadata, spec: {}, ...rest } };
};
type Objects = Record<string, ReturnType<typeof anEntry>>;

const policy = (status: object, spec: object = {}): Objects => ({
  backuppolicies: anEntry('BackupPolicy', undefined, 'default', {
    spec: { target: '/backups', schedule: '0 3 * * *', ...spec },
    status,
  }),
});
const claim = (result: string, claimUid = 'db'): Objects => ({
  persistentvolumeclaims: anEntry('PersistentVolumeClaim', 'shop', 'db', { status: { phase: 'Bound' } }),
  volumebackups: anEntry('VolumeBackup', 'shop', 'db', { status: { result, claimUid, time: START } }),
});

/** No controller runs: only the time passes. */
function clusterAfter(hours: number, objects: Objects): ProblemFinderDependencies {
  const all: Objects = { ...objects, namespaces: anEntry('Namespace', undefined, 'shop') };
  const entryOf = (type: string) => all[type.split('.')[0]!];
  return {
    caches: {
      of: async (type: string) => ({ fresh() {}, list: () => [entryOf(type) ?? []].flat(), get: () => entryOf(type) }),
    },
    kinds: { byType: (type: string) => entryOf(type) && { type, namespaced: entryOf(type)!.namespace !== undefined } },
    clock: Object.assign(new ManualClock(), { now: () => Date.parse(START) + hours * 3_600_000 }),
  } as unknown as ProblemFinderDependencies;
}

async function problemsAfter(hours: number, objects: Objects, isAdministrator = true): Promise<string[]> {
  const finder = new ProblemFinder(clusterAfter(hours, objects));
  const { problems } = await finder.find({ mayList: async (_, namespace) => isAdministrator || namespace === 'shop' });
  return problems.map(({ problem }) => `${problem.reason} ${problem.owner.name}`);
}

test("promise 4: a failed backup is a problem, also for the users of the claim's namespace", async (t) => {
  const failed = policy({ failure: { time: START, message: 'the disk is full' } });
  t.deepEqual(await problemsAfter(0, { ...failed, ...claim('Failed') }), ['BackupFailing default', 'BackupFailing db']);
  t.deepEqual(await problemsAfter(0, { ...failed, ...claim('Failed') }, false), ['BackupFailing db']);
  t.deepEqual(await problemsAfter(0, { ...failed, ...claim('Failed', 'earlier') }, false), []);
  t.deepEqual(await problemsAfter(0, claim('Failed')), []);
});

test("a namespace's users learn of a failed backup that has not reached their claim, but not of another claim's", async (t) => {
  const failedAt = (time: string) =>
    policy({ lastScheduleTime: time, failure: { time, message: 'the target is away' } });
  const missed = { ...failedAt('2026-03-02T03:00:00Z'), ...claim('BackedUp') };
  t.deepEqual(await problemsAfter(25, missed, false), ['BackupFailing db']);
  const running = anEntry('BackupRun', 'kube-system', 'a', {
    spec: { allNamespaces: true },
    status: { phase: 'Running' },
  });
  t.deepEqual(await problemsAfter(25, { ...missed, backupruns: running }, false), []);
  t.deepEqual(await problemsAfter(0, { ...failedAt(START), ...claim('BackedUp') }, false), []);
});

test('a detector that fails is a problem, and hides no other', async (t) => {
  const deps = clusterAfter(7, { ...policy({}), nodes: anEntry('Node', undefined, 'm1') });
  const finder = new ProblemFinder({ ...deps, readApiCertificates: () => Promise.reject(new TypeError('a secret')) });
  const { problems } = await finder.find({ mayList: async () => true });
  const causes = new Map(problems.map(({ problem }) => [problem.reason, problem.cause]));
  t.true(causes.has('BackupOverdue'));
  t.regex(
    causes.get('SearchFailed')!,
    /^The search for expiring certificates has failed, so such problems are not listed\.$/,
  );
});

test('a restic that cannot restore is a problem, although backups succeed', async (t) => {
  const status = { lastSuccessTime: START, outdatedResticNodes: ['m2'] };
  t.deepEqual(await problemsAfter(0, policy(status)), ['ResticOutdated default']);
});

test('credentials that workers got from 0.3.0 are a problem until they are replaced', async (t) => {
  const aSecret = (key: string, before?: Secret | 'of 0.3.0') => {
    const annotations = before === 'of 0.3.0' ? undefined : annotateExposure(before);
    return {
      metadata: { annotations, creationTimestamp: START },
      data: { AWS_SECRET_ACCESS_KEY: btoa(key) },
    } as unknown as Secret;
  };
  const problemsWith = (secret: Secret, labels: object = {}): Promise<string[]> =>
    problemsAfter(0, {
      ...policy({ lastSuccessTime: START }, { target: 's3:https://s3.example/bucket' }),
      secrets: anEntry('Secret', 'kube-system', 'troupe-backup', secret),
      nodes: anEntry('Node', undefined, 'm2', { metadata: { name: 'm2', labels, creationTimestamp: START } }),
    }).then((problems) => problems.filter((problem) => problem.startsWith('Backup')));
  const old = aSecret('old', 'of 0.3.0');
  const replaced = aSecret('new', old);
  for (const secret of [old, aSecret('old', old), aSecret('old', replaced)])
    t.deepEqual(await problemsWith(secret), ['BackupCredentialsExposed default']);
  for (const secret of [replaced, aSecret('first')]) t.deepEqual(await problemsWith(secret), []);
  t.deepEqual(await problemsWith(old, { [CONTROL_PLANE_LABEL]: '' }), []);
});

test('promise 4: a backup becomes overdue without a controller, and while backups are suspended', async (t) => {
  for (const suspend of [false, true]) {
    const objects = { ...policy({ lastSuccessTime: START }, { suspend }), ...claim('BackedUp') };
    for (const isAdministrator of [true, false]) {
      t.deepEqual(await problemsAfter(29, objects, isAdministrator), []);
      t.deepEqual(await problemsAfter(31, objects, isAdministrator), [
        `BackupOverdue ${isAdministrator ? 'default' : 'db'}`,
      ]);
    }
  }
  t.deepEqual(await problemsAfter(7, policy({})), ['BackupOverdue default']);
});

test('promise 4: failing and overdue backups are posted to an AlertReceiver', async (t) => {
  const deliver = async (hours: number, objects: Objects): Promise<string> => {
    let received = '';
    await createAlertPoster({
      ...clusterAfter(hours, objects),
      async call(_to, { body, onlyConnects }) {
        if (!onlyConnects) received += body;
        return { status: 200, body: '' };
      },
    }).post({ metadata: { name: 'on-call', uid: '1' }, spec: { type: 'Webhook' } } as AlertReceiver);
    return received;
  };
  t.regex(await deliver(0, policy({ failure: { time: START, message: 'disk is full' } })), /BackupFailing.*is full/);
  t.regex(await deliver(31, policy({ lastSuccessTime: START })), /BackupOverdue/);
  t.is(await deliver(1, policy({ lastSuccessTime: START })), '');
});

test('a transfer is stuck if it stays in Switching or Undoing, however long it copied', async (t) => {
  const transfer = (phase: string): Objects => ({
    volumetransfers: anEntry('VolumeTransfer', 'shop', 'move', {
      spec: { action: 'Move' },
      status: { phase, phaseTime: '2026-03-01T08:00:00Z' },
    }),
  });
  t.deepEqual(await problemsAfter(6, transfer('Copying')), []);
  t.deepEqual(await problemsAfter(5, transfer('Switching')), []);
  for (const phase of ['Switching', 'Undoing'])
    t.deepEqual(await problemsAfter(6, transfer(phase)), ['VolumeTransferStuck move']);
});

test('a cluster whose target was taken over reports that, and nothing that advises resuming', async (t) => {
  const status = { lastSuccessTime: START, takenOver: { time: START, message: 'a second copy has taken over' } };
  t.deepEqual(await problemsAfter(100, policy(status, { suspend: true })), ['BackupTargetTakenOver default']);
});
