import test from 'ava';
import { NodeReturns } from '../../../chaos/node-returns.js';
import type { FaultStatus } from '../../../schemas/chaos/faults-api.js';
import { settle } from '../../harness/stage/manual-clock.js';

const statusOf = (state: 'running' | 'restarting', answers: boolean): FaultStatus => ({
  processes: answers ? [{ role: 'agent', name: 'node-1', pid: 1, faults: [] }] : [],
  supervisor: { parts: [{ kind: 'node', name: 'node-1', site: 'shop', state, restarts: 1 }], faults: [] },
});

test('a node is back only if it runs and answers, in a status that was read after its fault', async (t) => {
  let status = statusOf('running', true);
  let nowMs = 0;
  const returns = new NodeReturns({ status: async () => status }, () => nowMs);
  const isBack = async (name: string) => {
    returns.isBackSince(name, 10);
    await settle();
    const result = returns.isBackSince(name, 10);
    await settle();
    return result;
  };
  t.false(await isBack('node-1'));
  nowMs = 10;
  for (status of [statusOf('restarting', true), statusOf('running', false)]) t.false(await isBack('node-1'));
  status = statusOf('running', true);
  t.true(await isBack('shop'));
});
