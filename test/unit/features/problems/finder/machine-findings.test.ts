import test from 'ava';
import { findInWorkerRollout } from '../../../../../features/problems/finder/machine-findings.js';
import { findInPod } from '../../../../../features/problems/finder/pod-findings.js';

const metadata = { name: 'a', creationTimestamp: '2027-01-01T00:00:00Z' };

test('an upgrade of workers is a problem only while it is halted', (t) => {
  const causesIn = (phase: string) => {
    const data = { record: btoa(JSON.stringify({ phase, message: 'w1 failed: no space' })) };
    return findInWorkerRollout({ metadata, data } as never).map(({ cause }) => cause);
  };
  t.deepEqual(causesIn('Halted'), ['The upgrade of the workers has halted: w1 failed: no space.']);
  t.deepEqual(['Running', 'Paused', 'Aborted'].flatMap(causesIn), []);
});

test("a pod that no node can run because of its volume's node is advised to restore the claim", (t) => {
  const message = "0/2 nodes are available: 2 node(s) didn't match PersistentVolume's node affinity.";
  const status = { conditions: [{ type: 'PodScheduled', status: 'False', message }] };
  t.regex(findInPod({ metadata, spec: {}, status } as never)[0]!.advice, /removed.*troupe volume restore/);
});
