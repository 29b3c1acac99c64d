/** Objects in another namespace, which cannot have an owner, and a shared object that exists from the start. */
import assert from 'node:assert/strict';
import { ConfigMap, Namespace, operator, resource, s } from 'troupe/sdk';

const Export = resource('example.test/v1', 'Export', { spec: s.object({ text: s.string() }) });

const inPublic = (name: string) => ({ namespace: 'public', name });
const index = ConfigMap.of('index', { metadata: { namespace: 'public' }, data: { format: '1' } });

export default operator(Export, {
  name: 'exports',
  reads: [{ kind: ConfigMap, namespace: 'public' }],
  writes: [ConfigMap],
  async reconcile({ metadata: { name, namespace }, spec: { text } }, { get, client }) {
    if (!get(ConfigMap, inPublic('index'))) await client.apply(index);
    const metadata = { namespace: 'public', labels: { export: name } };
    if (get(ConfigMap, inPublic(`${namespace}.${name}`))?.data?.['text'] !== text)
      await client.apply(ConfigMap.of(`${namespace}.${name}`, { metadata, data: { text } }));
  },
  finalize: ({ metadata: { name, namespace } }, { client }) =>
    client.delete(ConfigMap, inPublic(`${namespace}.${name}`)),
  test: {
    objects: [Namespace.of('public', {}), index],
    check({ list }) {
      const copies = list(ConfigMap).filter(({ metadata }) => metadata.labels?.['export']);
      assert.deepEqual(
        copies.map(({ data }) => data?.['text']),
        list(Export).map(({ spec }) => spec.text),
      );
    },
  },
});
