import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { FileAgentState } from '../../../../node-agent/node/agent-state.js';

test('an earlier agent finds no spare among the saved pods, and this one finds all', async (t) => {
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'troupe-spares-')), 'agent.json');
  t.teardown(() => rmSync(path.dirname(file), { recursive: true }));
  const pods = [{ metadata: { name: 'web' } }, { metadata: { name: 'spare', labels: { 'troupe.dev/spare': 'true' } } }];
  await new FileAgentState(file).save({ revision: 3, pods } as never);
  t.deepEqual(JSON.parse(readFileSync(file, 'utf8')).pods, [pods[0]]);
  t.deepEqual<unknown, object>(await new FileAgentState(file).load(), { revision: 3, pods });
});
