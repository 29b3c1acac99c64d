import test from 'ava';
import { type AddonChanges, addonObjects, stateOf } from '../../../../cli/commands/addon/addon-chart.js';
import { type Addon, catalogue, findAddon } from '../../../../cli/commands/addon/catalogue.js';
import type { HelmChart } from '../../../../schemas/helm/helm-chart.js';

const current = findAddon('keda');
const older: Addon = { ...current, version: '1.0.0', digest: 'sha256:old', values: { old: true } };
const enable = (addon: Addon, chart: HelmChart | undefined, changes: AddonChanges = {}) =>
  addonObjects(addon, chart, changes).at(-1) as unknown as HelmChart;

test('a newer catalogue changes an enabled add-on only with --upgrade, which keeps its values and mirror', (t) => {
  const kept = { values: { replicas: 2 }, repo: 'https://mirror.example.com' };
  const chart = enable(older, undefined, kept);
  t.deepEqual(enable(current, chart), chart);
  const { version, digest } = current;
  t.like(enable(current, chart, { upgrade: true }).spec, { ...kept, version, digest });
});

test('every add-on has a digest, and one in Git is downloaded from a commit, which no rewrite changes', (t) => {
  for (const addon of catalogue) {
    const { chart = '', repo, version, digest } = enable(addon, undefined).spec;
    if (addon.name === 'cert-manager') t.true(chart.startsWith('https://charts.jetstack.io/charts/'));
    else t.regex(chart, /^https:\/\/raw\.githubusercontent\.com\/[^/]+\/[^/]+\/[0-9a-f]{40}\//);
    t.true(chart.endsWith(`/${addon.name}-${addon.version}.tgz`));
    t.deepEqual([repo, version, digest], [undefined, undefined, addon.digest]);
  }
});

test("an add-on keeps its URL, or the project's repository of an earlier release, until --upgrade", (t) => {
  const fromUrl = enable({ ...older, archiveUrl: 'https://example.com/old.tgz' }, undefined);
  for (const chart of [fromUrl, enable(older, undefined, { repo: current.repo })]) {
    t.deepEqual(enable(current, chart), chart);
    t.deepEqual(enable(current, chart, { upgrade: true }), enable(current, undefined));
  }
});

test('an add-on from an archive keeps it, and needs a new one for an upgrade', (t) => {
  const chart = enable(older, undefined, { chartContent: 'b2xk' });
  t.deepEqual(enable(current, chart), chart);
  t.throws(() => enable(current, chart, { upgrade: true }), { message: /add --archive keda-[\d.]+\.tgz/ });
  t.is(stateOf(current, enable(current, chart, { upgrade: true, chartContent: 'bmV3' })).version, current.version);
});

test("the condition of an earlier generation, or of another owner's HelmChart, does not count", (t) => {
  const chart = enable(current, undefined);
  const conditions = [{ type: 'Ready', status: 'True', reason: '', message: '', observedGeneration: 1 }] as const;
  const statusWith = (metadata: object) =>
    stateOf(current, { ...chart, metadata: { ...chart.metadata, ...metadata }, status: { conditions } }).status;
  t.is(statusWith({ generation: 1 }), 'Ready');
  t.is(statusWith({ generation: 2 }), 'Pending');
  t.is(statusWith({ generation: 1, labels: {} }), 'Unmanaged');
});
