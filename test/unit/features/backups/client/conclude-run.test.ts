import test from 'ava';
import { concludeSourceRun } from '../../../../../features/backups/client/recovery/conclude-run.js';
import { stubClient } from '../../../../harness/stage/stub-client.js';

const aRun = (uid: string, status: object, spec: object = {}) => ({
  metadata: { namespace: 'kube-system', name: uid, uid },
  spec,
  status,
});
const RUNS = [
  aRun('earlier', { startTime: '2027-01-01T03:00:00Z', completionTime: '2027-01-01T03:05:00Z' }),
  aRun('restored', { startTime: '2027-01-02T03:00:00Z' }, { allNamespaces: true }),
  aRun('beside', { startTime: '2027-01-02T03:01:00Z', completionTime: '2027-01-02T03:02:00Z' }),
];

/** Returns the phase that the restored run gets if a claim has failed in the run `backupUid`. */
async function phaseAfterFailureIn(backupUid: string): Promise<string> {
  const record = { metadata: { namespace: 'shop', name: 'db' }, status: { result: 'Failed', backupUid } };
  const patches: any[] = [];
  const client = stubClient((method, path, { body }) =>
    method === 'GET' ? { metadata: {}, items: path.includes('backupruns') ? RUNS : [record] } : patches.push(body),
  );
  await concludeSourceRun(client, { tag: 'restored', time: '2027-01-02T03:10:00Z' });
  return patches[0].status.phase;
}

test('a restored run has failed if a claim failed in it, or in a run beside it', async (t) => {
  t.is(await phaseAfterFailureIn('restored'), 'Failed');
  t.is(await phaseAfterFailureIn('beside'), 'Failed');
  t.is(await phaseAfterFailureIn('earlier'), 'Complete');
});
