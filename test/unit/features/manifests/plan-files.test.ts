import test from 'ava';
import { type PlannedFile, planFiles } from '../../../../features/manifests/plan-files.js';
import type { HelmChartSpec } from '../../../../schemas/helm/helm-chart.js';

function plan(files: Readonly<Record<string, string | Buffer>>): PlannedFile {
  const all = Object.entries(files).map(([name, content]) => ({ name, bytes: Buffer.from(content) }));
  const isArchive = ({ name }: { name: string }) => name.endsWith('.tgz');
  return planFiles({ manifests: all.filter((file) => !isArchive(file)), archives: all.filter(isArchive) }).files[0]!;
}

const objectsOf = ({ manifests, error }: PlannedFile) => error ?? manifests.map(({ object }) => object);
const specOf = ({ manifests }: PlannedFile) => manifests.at(-1)?.object.spec as HelmChartSpec;

const CLEAN = `apiVersion: v1
kind: ConfigMap
metadata:
  name: one
data:
  script: |
    echo café
    ---
---
apiVersion: v1
kind: Namespace
metadata:
  name: two
`;

const objects = objectsOf(plan({ 'a.yaml': CLEAN })) as readonly object[];
const utf16 = Buffer.from(`\ufeff${CLEAN.replaceAll('\n', '\r\n')}`, 'utf16le');

for (const [title, content] of Object.entries({
  CRLF: CLEAN.replaceAll('\n', '\r\n'),
  'a byte-order mark': `\ufeff${CLEAN}`,
  'a byte-order mark before a separator': `\ufeff---\r\n${CLEAN}`,
  'a byte-order mark in each document': CLEAN.replace(/^apiVersion/gm, '\ufeffapiVersion'),
  'UTF-16, as PowerShell redirects it': utf16,
  'big-endian UTF-16': Buffer.from(utf16).swap16(),
  'no final newline': CLEAN.trimEnd(),
  'empty documents and comments': `---\n# Source: a\n--- # b\n${CLEAN}---\n\n---`,
  'spaces after a separator': CLEAN.replace('\n---\n', '\n---  \n'),
  'document end markers': `${CLEAN.replace('\n---\n', '\n...\n---\n')}...\n`,
  'a JSON List with tabs': JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }, undefined, '\t'),
  'the metadata that kubectl prints': CLEAN.replace('  name: one', '$&\n  uid: x\n  resourceVersion: "4"'),
}))
  test(`a file with ${title} means the same as a clean one`, (t) => {
    t.is(objects.length, 2);
    t.deepEqual(objectsOf(plan({ 'a.yaml': content })), objects as never);
  });

const k3s = (spec: string, kind = 'HelmChart') =>
  `apiVersion: helm.cattle.io/v1\nkind: ${kind}\nmetadata: {name: web, namespace: kube-system}\nspec:\n${spec}`;
const SOURCE = '  chart: web\n  repo: https://charts.example.com\n';

test("k3s' HelmChart becomes an account, its binding and a HelmChart", (t) => {
  const file = plan({ 'a.yaml': k3s(`${SOURCE}  targetNamespace: shop\n  valuesContent: "a: 1 # why"\n`) });
  const kinds = file.manifests.map(({ object }) => object.kind);
  t.deepEqual(kinds, ['ServiceAccount', 'ClusterRoleBinding', 'HelmChart']);
  t.deepEqual(specOf(file), {
    chart: 'web',
    repo: 'https://charts.example.com',
    targetNamespace: 'shop',
    serviceAccountName: 'helm-web',
    wait: false,
    valuesContent: 'a: 1 # why',
  });
});

test('a HelmChartConfig overrides the values, and set overrides both', (t) => {
  const set = String.raw`{a.c: 3, "hosts[1].name": "x,y", 'labels.a\.b': "true", tag: "1.10"}`;
  const file = plan({
    'a.yaml': k3s(`${SOURCE}  valuesContent: "a: {b: 1, c: 1, d: 1}"\n  set: ${set}\n`),
    'b.yaml': k3s('  valuesContent: "a: {b: 2, c: 2}"\n', 'HelmChartConfig'),
  });
  t.deepEqual(JSON.parse(specOf(file).valuesContent!), {
    a: { b: 2, c: 3, d: 1 },
    hosts: [null, { name: 'x,y' }],
    labels: { 'a.b': true },
    tag: '1.10',
  });
});

test("a field of k3s' without effect is a warning, and an unknown one an error, each with its line", (t) => {
  t.regex(plan({ 'a.yaml': k3s(`${SOURCE}  jobImage: x\n`) }).warnings[0]!, /^a\.yaml:7: .*jobImage has no effect/);
  t.regex(plan({ 'a.yaml': k3s(`${SOURCE}  verison: 1\n`) }).error!, /^a\.yaml:7: .*unknown field "spec\.verison"$/);
  t.regex(plan({ 'a.yaml': k3s('  valuesContent: x\n', 'HelmChartConfig') }).error!, /^a\.yaml:1: .*has no effect/);
});

test('a chart archive is embedded only from the directory', (t) => {
  const withChart = (chart: string) => plan({ 'a.yaml': k3s(`  chart: "${chart}"\n`), 'web.tgz': 'archive' });
  for (const chart of ['web.tgz', './web.tgz', 'https://%{KUBERNETES_API}%/static/charts/web.tgz'])
    t.is(specOf(withChart(chart)).chartContent, btoa('archive'));
  for (const chart of ['../web.tgz', '/web.tgz']) t.regex(withChart(chart).error!, /^a\.yaml:5: .*has no archive/);
});
