import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { HelmWorkspace } from '../../../../../features/helm/runner/helm-workspace.js';
import { definitionsIn, mayValidateValues } from '../../../../../features/helm/runner/inspect-chart.js';
import { chartArchive } from '../../../../harness/fixtures/helm-charts.js';

const directory = mkdtempSync(path.join(tmpdir(), 'troupe-chart-'));
const workspace = new HelmWorkspace({ executable: '/missing', directory, signal: new AbortController().signal });
test.after.always(() => rmSync(directory, { recursive: true }));

const crd = (name: string) => ({ kind: 'CustomResourceDefinition', metadata: { name }, spec: 'é\n'.repeat(50_000) });
const read = (yaml: string) => definitionsIn(workspace, Buffer.from(yaml));

test.serial('CRDs come back whole from the child process, without the other objects', async (t) => {
  const found = await read([crd('a'), { kind: 'Pod' }, crd('b\nc')].map((one) => JSON.stringify(one)).join('\n---\n'));
  t.deepEqual(
    found.map(({ name, json }) => [name, JSON.parse(Buffer.from(json).toString())]),
    ['a', 'b\nc'].map((name) => [name, crd(name)]),
  );
});

test.serial('malformed YAML and too many CRDs make a chart invalid', async (t) => {
  t.like(await t.throwsAsync(read('a: ['), { message: /^cannot read the chart's CRDs/ }), { reason: 'ChartInvalid' });
  const many = '---\nkind: CustomResourceDefinition\nmetadata: {name: a}\n'.repeat(2_001);
  await t.throwsAsync(read(many), { message: /more than 2000/ });
});

test.serial('a schema that exhausts memory ends only the child process', async (t) => {
  const check = async (schema: string) =>
    mayValidateValues(workspace, await workspace.write('chart.tgz', chartArchive({ 'values.schema.json': schema })));
  t.like(await t.throwsAsync(check(`{"enum":[${'{},'.repeat(8_000_000)}{}]}`)), { reason: 'LimitExceeded' });
  t.deepEqual([await check('{"$ref":"#/a"}'), await check('{"$ref":"other.json"}')], [true, false]);
});
