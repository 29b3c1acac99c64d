import test from 'ava';
import { listReleaseObjects } from '../../../../schemas/helm/release-objects.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { recordDataOf } from '../../../harness/fixtures/helm-charts.js';

function list(manifest: string, hooks: readonly object[] = []): string[] {
  const secret = { metadata: { namespace: 'home' }, data: recordDataOf({ manifest, hooks }) };
  return [...listReleaseObjects(secret as unknown as KubeObject)].flatMap(([namespace, references]) =>
    Array.from(references, (reference) => `${namespace} ${reference}`),
  );
}

const secretNamed = (name: string): string => `{apiVersion: v1, kind: Secret, metadata: {name: ${name}}}`;

test('objects are listed by namespace, whatever the style and order of their fields', (t) => {
  const documents = [
    '# Source: empty.yaml',
    'spec:\n  a: 1\n\n# b\n  kind: No\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop',
    'data:\n  a: &name aliased\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: *name, namespace: ""}',
    `apiVersion: v1\nkind: List\nitems:\n- ${secretNamed('item')}`,
  ];
  t.deepEqual(list(documents.map((document) => `---\n${document}\n`).join('')), [
    'home /ConfigMap/aliased',
    'home /Secret/item',
    'shop apps/Deployment/web',
  ]);
});

test('the hooks of tests and of an uninstallation are not listed', (t) => {
  const hooks = ['pre-install', 'test', 'pre-delete'].map((event) => ({
    events: [event],
    manifest: secretNamed(event),
  }));
  t.deepEqual(list('', hooks), ['home /Secret/pre-install']);
});

test('a large spec is skipped, and as much metadata is refused', (t) => {
  const bulk = '  a: b\n'.repeat(1_000_000);
  t.deepEqual(list(`apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n${bulk}`), ['home /Pod/a']);
  t.throws(() => list(`metadata:\n${bulk}`), { instanceOf: RangeError });
});

test('a record that lists more than a Secret could hold is refused', (t) => {
  const documents = Array.from({ length: 1_100 }, (_, i) => `---\n${secretNamed(`${'a'.repeat(1_000)}${i}`)}\n`);
  t.throws(() => list(documents.join('')), { instanceOf: RangeError, message: /too many objects/ });
});
