import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { readSchedulerConfig } from '../../../../server/control-plane/scheduler-config.js';
import { root } from '../../../harness/source-rules.js';

const folder = mkdtempSync(path.join(tmpdir(), 'troupe-scheduler-'));
test.after.always(() => rmSync(folder, { recursive: true }));

const written = (name: string, text: string): string => {
  const file = path.join(folder, name);
  writeFileSync(file, text);
  return file;
};

test('the example bin-packing profile is read', (t) => {
  const { profiles } = readSchedulerConfig(path.join(root, 'deploy', 'examples', 'scheduler.yaml'));
  t.deepEqual([...profiles.keys()], ['default-scheduler', 'packer']);
  t.is(profiles.get('packer')?.scoring.type, 'MostAllocated');
  t.is(profiles.get('packer')?.scores['NodeResourcesFit'], 5);
});

test('JSON is read too', (t) => {
  const file = written('a.json', '{"apiVersion":"kubescheduler.config.k8s.io/v1","kind":"KubeSchedulerConfiguration"}');
  t.deepEqual([...readSchedulerConfig(file).profiles.keys()], ['default-scheduler']);
});

test('each problem is on its own line, and the first line names the file', (t) => {
  const file = written(
    'b.yaml',
    'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: [{schedulerName: a}, {schedulerName: a, plugin: {}}]',
  );
  t.throws(() => readSchedulerConfig(file), {
    message: `${file}: strict decoding error: unknown field "profiles[1].plugin"\n  profiles[1].schedulerName: Duplicate value: "a"`,
  });
});

test('a missing file or invalid YAML gives a one-line error', (t) => {
  const missing = path.join(folder, 'none.yaml');
  t.throws(() => readSchedulerConfig(missing), {
    message: `--scheduler-config ${missing}: ENOENT: no such file or directory, open '${missing}'`,
  });
  const broken = written('c.yaml', 'profiles: [');
  const { message } = t.throws(() => readSchedulerConfig(broken));
  t.regex(message, /^--scheduler-config .*c\.yaml: [^\n]+$/);
});

test('each field without effect is named in a warning', (t) => {
  const warningsOf = (fields: object) => {
    const document = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration', ...fields };
    const printed: string[] = [];
    readSchedulerConfig(written('d.json', JSON.stringify(document)), { print: (line) => void printed.push(line) });
    return printed;
  };
  const plugins = { preFilter: { disabled: [{ name: 'NodeAffinity' }] }, reserve: {} };
  const pluginConfig = [{ name: 'VolumeBinding', args: { bindTimeoutSeconds: 60 } }];
  t.deepEqual(warningsOf({ parallelism: 4, profiles: [{ plugins, pluginConfig }] }), [
    'Warning: --scheduler-config: Troupe ignores parallelism, profiles[0].plugins.preFilter, profiles[0].pluginConfig[0].args.bindTimeoutSeconds.',
  ]);
  t.deepEqual(warningsOf({ podMaxBackoffSeconds: 20, profiles: [{ plugins: null, pluginConfig: null }] }), []);
});
