/** The ways to install a chart: each installed Helm version, and kubectl with the rendered manifests. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { findHelms, type Helm, runHelm } from '../../../harness/programs/helm.js';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { root } from '../../../harness/source-rules.js';

const folder = path.join(root, 'test/integration/clients/charts');
const deadline = '--timeout=180s';
const patient = { timeoutMs: 200_000 };

/**
 * A chart value with its default (`usual`) and its override. The default's text must not occur elsewhere in the
 * manifests.
 */
export interface Setting {
  readonly name: string;
  readonly usual: string;
  readonly value: string;
}

export interface Chart {
  readonly name: string;
  /** `sts/shop-postgresql`; the release is always `shop`. */
  readonly workload: string;
  readonly settings: readonly Setting[];
}

export interface Installer {
  readonly title: string;
  /** Also creates the namespace. Resolves when everything is ready. */
  install(k: KubectlSession, chart: Chart): Promise<void>;
  /** Resolves as soon as the new objects are stored, when the rollout has just started. */
  beginUpgrade(k: KubectlSession, chart: Chart, change: Setting): Promise<void>;
  /** Returns to the first installed revision. Resolves when everything is ready. */
  rollBack(k: KubectlSession, chart: Chart): Promise<void>;
  /** The PVCs of StatefulSets remain. */
  uninstall(k: KubectlSession, chart: Chart): Promise<void>;
}

export const chartDirectory = ({ name }: Chart): string => path.join(folder, name);
export const renderedFile = ({ name }: Chart): string => path.join(folder, 'rendered', `${name}.yaml`);

const flagsOf = (settings: readonly Setting[]): string[] =>
  settings.map(({ name, value }) => `--set=${name}=${value.replaceAll(',', '\\,')}`);

export const rolledOut = (k: KubectlSession, { workload }: Chart): Promise<string> =>
  k.ok(`rollout status ${workload} ${deadline}`, patient);

const withKubectl: Installer = {
  title: 'kubectl',
  async install(k, chart) {
    await k.ok(`create namespace ${k.namespace}`);
    await this.rollBack(k, chart);
  },
  async beginUpgrade(k, chart, change) {
    await k.ok('apply -f -', { input: manifestsOf(chart, [...chart.settings, change]) });
  },
  async rollBack(k, chart) {
    await k.ok('apply -f -', { input: manifestsOf(chart, chart.settings) });
    await rolledOut(k, chart);
  },
  async uninstall(k, chart) {
    await k.ok('delete -f -', { input: manifestsOf(chart, chart.settings) });
  },
};

/** Returns the manifests that the chart would render with these settings. */
function manifestsOf(chart: Chart, settings: readonly Setting[]): string {
  const usual = readFileSync(renderedFile(chart), 'utf8');
  const text = settings.reduce((text, { usual, value }) => text.replaceAll(usual, value), usual);
  const checksum = createHash('sha256').update(text).digest('hex');
  return text.replace(/checksum\/config: .*/, `checksum/config: ${checksum}`);
}

const withHelm = (helm: Helm): Installer => ({
  title: helm.title,
  async install(k, chart) {
    const flags = ['--create-namespace', '--wait', deadline, ...flagsOf(chart.settings)];
    await runHelm(helm, k, ['install', 'shop', chartDirectory(chart), ...flags]);
  },
  async beginUpgrade(k, chart, change) {
    const flags = ['--reuse-values', '--no-hooks', ...flagsOf([change])]; // A hook would wait for the new server.
    await runHelm(helm, k, ['upgrade', 'shop', chartDirectory(chart), ...flags]);
  },
  async rollBack(k) {
    await runHelm(helm, k, ['rollback', 'shop', '1', '--wait', deadline]);
  },
  async uninstall(k) {
    await runHelm(helm, k, ['uninstall', 'shop', '--wait', deadline]);
  },
});

export const installers: readonly Installer[] = [withKubectl, ...findHelms().map(withHelm)];
