import test from 'ava';
import { generatePodKey } from '../../../../node-agent/volumes/certificates/pod-key.js';
import { type ContentContext, contentOf } from '../../../../node-agent/volumes/volume-content.js';

const context = {
  pod: { metadata: { annotations: { a: 'x'.repeat(2 ** 17) } }, spec: { containers: [] } },
  sources: { configMap: async () => ({ data: { large: 'x'.repeat(2 ** 20) } }) },
} as unknown as ContentContext;
const repeated = <T>(item: T, length = 20_000) => Array.from({ length }, (_, i) => ({ ...item, path: `f${i}` }));

test('a volume that repeats a large source is refused before it fills the memory', async (t) => {
  for (const source of [
    { projected: { sources: repeated({ configMap: { name: 'c' } }) } },
    { configMap: { name: 'c', items: repeated({ key: 'large' }) } },
    { downwardAPI: { items: repeated({ fieldRef: { fieldPath: "metadata.annotations['a']" } }) } },
  ])
    await t.throwsAsync(contentOf({ name: 'v', ...source }, context), { message: /exceed 32 MiB/ });
  t.is((await contentOf({ name: 'v', configMap: { items: repeated({ key: 'large' }, 32) } }, context)).size, 32);
});

test('RSA keys are generated in turn, which leaves threads for other work', async (t) => {
  const finished: number[] = [];
  await Promise.all([0, 1, 2, 3].map((i) => generatePodKey('RSA3072').then(() => finished.push(i))));
  t.deepEqual(finished, [0, 1, 2, 3]);
});
