/** Compares patch results with those of Go's merge code. `kubectl patch --local` needs no server. */
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { sortedJson } from '../../reference/oracle/kubernetes/mechanism.js';
import { generatedPatch, type PatchCase, patches } from '../../reference/oracle/kubernetes/questions/patches.js';

const { binary, ...absent } = findKubectl();
const OBJECTS_PER_PATCH = 20;
const AT_ONCE = 4;
// The suite runs the same cases each time. Use other seeds to try more.
const [seed, runs] = [Number(process.env['SEED'] ?? 1), Number(process.env['RUNS'] ?? 25)];
const title = `${runs * OBJECTS_PER_PATCH} patched objects match the result of kubectl patch --local`;

/**
 * One patch for several objects, because starting kubectl costs more than patching all of them. Each object has a
 * `number` field that no patch touches.
 */
function batch(run: number): PatchCase[] {
  const { type, patch } = generatedPatch(seed * 1_000_000 + run);
  return Array.from({ length: OBJECTS_PER_PATCH }, (_, number) => {
    const { object } = generatedPatch(seed * 1_000_000 + run * OBJECTS_PER_PATCH + number);
    return { type, patch, object: { ...object, number } };
  });
}

/** Returns the patched objects by number. Those whose patch is rejected are missing. */
async function patchedByKubectl(cases: readonly PatchCase[], k: KubectlSession): Promise<Map<unknown, object>> {
  const { type, patch } = cases[0]!;
  const list = { apiVersion: 'v1', kind: 'List', items: cases.map(({ object }) => object) };
  const line = ['patch', '--local', '-f', '-', '--type', type, '-p', JSON.stringify(patch), '-o', 'json'];
  const { stdout } = await k.run(line, { input: JSON.stringify(list) });
  const objects = stdout.split(/(?<=^\})\n/m).filter((text) => text.trim() !== '');
  return new Map(objects.map((text) => JSON.parse(text)).map((object) => [object.number, object]));
}

async function compare(t: ExecutionContext, run: number, k: KubectlSession): Promise<number> {
  const cases = batch(run);
  const theirs = await patchedByKubectl(cases, k);
  for (const one of cases) {
    const expected = theirs.get(one.object['number']);
    const ours = patches.answer(one);
    t.is(ours, expected ? sortedJson(expected) : 'refused', `SEED=${seed}, run ${run}: ${JSON.stringify(one)}`);
  }
  return theirs.size;
}

if (binary === undefined) test.skip(`${title} (skipped: ${'why' in absent ? absent.why : ''})`, () => undefined);
else {
  test(title, async (t) => {
    const k = new KubectlSession(path.join(tmpdir(), 'none.kubeconfig'));
    const rest = Array.from({ length: runs }, (_, run) => run).values();
    let accepted = 0;
    const worker = async () => {
      for (const run of rest) {
        const count = await compare(t, run, k);
        accepted += count;
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, worker));
    t.true(accepted > (runs * OBJECTS_PER_PATCH) / 3, `${accepted} were accepted`);
  });
}
