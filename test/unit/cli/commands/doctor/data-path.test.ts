/** How `troupe doctor` and `troupe problems` present nodes' data path tests. */
import test from 'ava';
import { dataPathFindings } from '../../../../../cli/commands/doctor/data-path.js';
import { ServerError } from '../../../../../client/cluster-client.js';
import {
  DATA_PATH_CONDITION,
  type DataPathReport,
  toDataPathCondition,
} from '../../../../../networking/services/data-path.js';
import { NETWORK_CONDITION, toNetworkCondition } from '../../../../../networking/services/node-network-condition.js';
import { findInNode } from '../../../../../features/problems/finder/cluster-findings.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { stubClient } from '../../../../harness/stage/stub-client.js';

const passed: DataPathReport = { time: '', checks: [{ target: 'pod', address: '10.200.0.9:8080', outcome: 'passed' }] };
const failed: DataPathReport = {
  time: '',
  checks: [
    { target: 'dns', address: '10.96.0.10:53', outcome: 'failed', detail: 'refused', cause: 'a rule', fix: 'nft x' },
  ],
};
const ready = { type: 'Ready', status: 'True' };
const routed = { type: NETWORK_CONDITION, status: 'False', ...toNetworkCondition([]) };
const unrouted = { ...routed, ...toNetworkCondition(undefined) };

const aNode = (name: string, conditions: readonly object[] = [ready, routed]) =>
  ({ metadata: { name, creationTimestamp: '2026-01-01T00:00:00Z' }, status: { conditions } }) as unknown as KubeObject;

test('every real node gets a finding, and only a failed test is bad', async (t) => {
  const answers: Record<string, object> = {
    a: { dataPath: passed },
    b: { dataPath: passed },
    c: { dataPath: failed },
    old: {},
  };
  const items = [
    ...['a', 'b', 'c', 'old', 'secret'].map((name) => aNode(name)),
    aNode('offline', [{ ...ready, status: 'Unknown' }, routed]),
    aNode('plain', [ready, unrouted]),
    aNode('simulated', [ready]),
  ];
  const client = stubClient((_method, where) => {
    const answer = where === '/api/v1/nodes' ? { items } : answers[where.split('/')[4]!];
    if (!answer) throw new ServerError({ code: 403 });
    return answer;
  });
  t.deepEqual(
    (await dataPathFindings(client)).map(({ verdict, says }) => `${verdict} ${says}`),
    [
      'ok on a, b, a test pod reached another pod',
      'bad on c, a test pod cannot reach DNS (10.96.0.10:53, refused): a rule',
      'look on old, not tested, because the agent or the API server is of a version without this test',
      'look on secret, not tested, because you may not get nodes/network',
      'look on offline, not tested, because the node is not ready',
      'look on plain, Service addresses are not routed, so there is nothing to test',
    ],
  );
});

test('a failed test is a problem until it passes, or until Service routing is switched off', (t) => {
  const problemsOf = (report: DataPathReport, network = routed) =>
    findInNode(aNode('a', [ready, network, { type: DATA_PATH_CONDITION, ...toDataPathCondition(report) }]));
  t.like(problemsOf(failed), [{ reason: 'DataPathBlocked', command: 'troupe doctor --node a' }]);
  t.regex(problemsOf(failed)[0]!.cause, /cannot reach DNS .*: a rule\. Fix: nft x/);
  t.deepEqual(
    [problemsOf(passed), problemsOf(failed, unrouted), problemsOf({ ...failed, skipped: 'x' })],
    [[], [], []],
  );
});
