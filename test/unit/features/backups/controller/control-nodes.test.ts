import test from 'ava';
import { BackupError } from '../../../../../features/backups/controller/backup-error.js';
import { ControlNodes } from '../../../../../features/backups/controller/control-nodes.js';
import { proveControlNode } from '../../../../../features/backups/target/proofs.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { CONTROL_PLANE_LABEL } from '../../../../../schemas/kinds/core/node-labels.js';

/** Undefined refuses the job. */
type Answer = (node: string, challenge: string) => object | undefined;

function find(names: readonly string[], labels: object, answer: Answer): ReturnType<ControlNodes['find']> {
  const all = (): unknown[] => names.map((name) => [name, { name, labels, conditions: { Ready: 'True' } }]);
  async function run(node: string, _: string, { challenge }: { challenge: string }): Promise<object> {
    const result = answer(node, challenge);
    if (!result) throw new BackupError('no');
    return result;
  }
  return new ControlNodes({ run } as never, { all } as never, new SystemRandom()).find(async () => 'key');
}

test('a voting node is found behind any number of non-voting ones', async (t) => {
  const names = ['a', 'b', 'c', 'd', 'e', 'f', 'voter'];
  const answer: Answer = (node) => (node === 'voter' ? { installation: 'i' } : undefined);
  t.deepEqual(await find(names, { [CONTROL_PLANE_LABEL]: '' }, answer), { node: 'voter', installation: 'i' });
});

test('a node without the label is believed only with a proof for its own name and this challenge', async (t) => {
  const proofs: Record<string, (challenge: string) => string | undefined> = {
    'a-without': () => undefined,
    'b-guessed': (challenge) => proveControlNode('another key', 'b-guessed', challenge),
    'c-borrowed': (challenge) => proveControlNode('key', 'true', challenge),
    'd-replayed': () => proveControlNode('key', 'd-replayed', 'earlier'),
    'e-without': () => undefined,
    true: (challenge) => proveControlNode('key', 'true', challenge),
  };
  const answer: Answer = (node, challenge) => ({
    installation: node,
    readsOrder: true,
    proof: proofs[node]!(challenge),
  });
  t.deepEqual(await find(Object.keys(proofs), {}, answer), { node: 'true', installation: 'true' });
  await t.throwsAsync(find(['a-without'], {}, answer), { message: /did not prove that it is a control-plane node/ });
});
