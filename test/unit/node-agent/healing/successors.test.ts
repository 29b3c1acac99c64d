import test from 'ava';
import { SpareStarter } from '../../../../node-agent/healing/spare-starter.js';
import { findSuccessors, withOrigins } from '../../../../node-agent/healing/successors.js';
import type { PodReport } from '../../../../schemas/sites/neighbors.js';

const [SPARE_IP, SUCCESSOR_IP] = ['10.1.0.2', '10.2.0.3'];
const CURRENT = {
  deployment: 'web',
  created: '2026-01-02T00:00:00Z',
  state: 'ready' as PodReport['state'],
  /** The Services in which its own node lists it, and those in which the spare's node does. */
  services: ['shop/web'],
  listedIn: ['shop/web'],
  isOldAgent: false,
  terminating: [] as PodReport[],
};

function reportsOf({ deployment, created, state, services, isOldAgent }: typeof CURRENT): PodReport[] {
  const ownerReferences = [{ name: `${deployment}-new`, uid: 'new', controller: true }];
  const labels = { 'pod-template-hash': 'new' };
  const pod = { metadata: { namespace: 'shop', creationTimestamp: created, labels, ownerReferences } };
  const reports = [{ uid: 'current', addresses: [SUCCESSOR_IP], state }];
  if (isOldAgent) return reports;
  return withOrigins(reports, [{ uid: 'current', pod } as never], new Map([[SUCCESSOR_IP, services]]));
}

function aStartedSpare(uid: string) {
  const owner = { name: 'web-old', uid: 'old' };
  const standby = {
    primary: { uid: `primary-of-${uid}`, node: 'b', owner, labels: { 'pod-template-hash': 'old' } },
    isStarted: true,
    start: () => void (standby.isStarted = true),
    stop: () => void (standby.isStarted = false),
  };
  return { uid, standby, pod: { metadata: { namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z' } } };
}

/** Returns the states of the spares after two minutes beside the neighbor's pod. */
function runSpares(changes: Partial<typeof CURRENT>, uids = ['spare']): string[] {
  const current = { ...CURRENT, ...changes };
  const [spares, pods] = [uids.map(aStartedSpare), [...reportsOf(current), ...current.terminating]];
  const neighbor = { state: 'alive', wasSeen: true, silentMs: 0, unreportedMs: 0, report: { pods } };
  const successors = findSuccessors({
    pods: spares as never,
    ownReports: uids.map((uid) => ({ uid, addresses: [SPARE_IP], state: 'ready' })),
    reportsOf: () => pods,
    index: () => new Map(Object.entries({ [SPARE_IP]: ['shop/web'], [SUCCESSOR_IP]: current.listedIn })),
  });
  let nowMs = 0;
  const starter = new SpareStarter({ monotonic: () => nowMs } as never, new Set());
  for (; nowMs < 120_000; nowMs += 2_000)
    starter.update(spares as never, new Map([['b', neighbor as never]]), successors);
  return spares.map(({ uid, standby }) => {
    if (!standby.isStarted) return 'stopped';
    return starter.superseded.has(uid) ? 'superseded' : 'serving';
  });
}

test('a ready pod of a later version stops one spare whose primary is gone', (t) => {
  t.deepEqual(runSpares({}, ['first', 'second']), ['stopped', 'serving']);
});

test("a spare keeps running for its own node if that lacks the successor's endpoint", (t) => {
  t.deepEqual(runSpares({ listedIn: [] }), ['superseded']);
});

test('a spare keeps serving beside a pod that does not replace it', (t) => {
  const cases: Partial<typeof CURRENT>[] = [
    { state: 'unready' },
    { deployment: 'web-admin' },
    { created: '2025-12-31T00:00:00Z' },
    { services: [] },
    { isOldAgent: true },
  ];
  for (const changes of cases) t.deepEqual(runSpares(changes), ['serving'], JSON.stringify(changes));
});

test('a primary that was still terminating when the link failed does not hide its successor', (t) => {
  t.deepEqual(runSpares({ terminating: [{ uid: 'primary-of-spare', addresses: [], state: 'unready' }] }), ['stopped']);
});
