/** Groups Helm's Secrets and HelmCharts into releases, and judges their health. Needs only the Secrets' metadata. */
import { type HelmChart, releaseOfChart, type ReleaseName } from '../../../schemas/helm/helm-chart.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Tone } from '../../ui/status.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

export interface ReleaseRevision {
  readonly number: number;
  /** Helm's word, such as `pending-upgrade`. */
  readonly status: string;
  readonly secret: KubeObject['metadata'];
}

export interface Release extends ReleaseName {
  /** Newest first. Empty if the HelmChart has not been installed. */
  readonly revisions: readonly ReleaseRevision[];
  readonly helmChart: HelmChart | undefined;
}

export interface ReleaseStatus {
  readonly text: string;
  readonly tone: Tone;
}

const STATUSES = new Map<string, ReleaseStatus>([
  ['deployed', { text: 'Deployed', tone: 'ok' }],
  ['failed', { text: 'Failed', tone: 'error' }],
  ['pending-install', { text: 'Installing', tone: 'progress' }],
  ['pending-upgrade', { text: 'Upgrading', tone: 'progress' }],
  ['pending-rollback', { text: 'Rolling back', tone: 'progress' }],
  ['uninstalling', { text: 'Uninstalling', tone: 'progress' }],
  ['uninstalled', { text: 'Uninstalled', tone: 'neutral' }],
  ['superseded', { text: 'Superseded', tone: 'neutral' }],
]);

/** Also the most that is safe in a label selector. */
export const isReleaseName = (name: string): boolean => /^[a-z\d]([-_.a-z\d]{0,61}[a-z\d])?$/i.test(name);

export const releasePath = ({ namespace, name }: ReleaseName): string =>
  `/releases/${namespace}/${encodeURIComponent(name)}`;

/** A Helm command that is safe to paste. */
export const helmCommand = (verb: readonly string[], { namespace, name }: ReleaseName, ...rest: string[]): string =>
  ['helm', '-n', namespace, ...verb, name, ...rest].map(shellWord).join(' ');

/** Sorted by namespace and name. Secrets without Helm's labels are left out. */
export function groupReleases(secrets: readonly KubeObject[], helmCharts: readonly HelmChart[]): Release[] {
  const releases = new Map<string, Release & { revisions: ReleaseRevision[] }>();
  const keyOf = ({ namespace, name }: ReleaseName) => `${namespace} ${name}`;
  for (const helmChart of helmCharts) {
    const id = releaseOfChart(helmChart);
    // Of two HelmCharts for one release, the one that has installed it counts.
    if (!releases.get(keyOf(id))?.helmChart?.status?.revision)
      releases.set(keyOf(id), { ...id, helmChart, revisions: [] });
  }
  for (const { metadata: secret } of secrets) {
    const { name, version = '', status = '' } = secret.labels ?? {};
    if (!name || !/^[1-9]\d{0,8}$/.test(version)) continue;
    const id = { namespace: secret.namespace!, name };
    const release = releases.get(keyOf(id)) ?? { ...id, helmChart: undefined, revisions: [] };
    release.revisions.push({ number: Number(version), status, secret });
    releases.set(keyOf(id), release);
  }
  return [...releases]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, release]) => ({ ...release, revisions: release.revisions.toSorted((a, b) => b.number - a.number) }));
}

export const statusOfRevision = ({ status }: ReleaseRevision): ReleaseStatus =>
  STATUSES.get(status) ?? { text: 'Unknown', tone: 'warning' };

/** A HelmChart that is not ready takes precedence, because it can fail before Helm records a revision. */
export function statusOfRelease({ revisions: [newest], helmChart }: Release): ReleaseStatus {
  const own = newest && statusOfRevision(newest);
  if (!helmChart || own?.tone === 'progress') return own!;
  const ready = helmChart.status?.conditions?.find(({ type }) => type === 'Ready')?.status;
  if (ready === 'False') return { text: 'Failed', tone: 'error' };
  if (ready === 'True') return own ?? STATUSES.get('deployed')!;
  return helmChart.spec.suspend ? { text: 'Suspended', tone: 'neutral' } : { text: 'Pending', tone: 'progress' };
}

/** The revisions that a rollback can restore. An uninstalled release can return to its last one. */
export const rollbackTargets = ({ revisions }: Release): readonly ReleaseRevision[] =>
  revisions.slice(revisions[0]?.status === 'uninstalled' ? 0 : 1);

/** The newest target that once succeeded. `helm rollback` by itself takes the previous one, even if that failed. */
export function suggestTarget(release: Release): ReleaseRevision | undefined {
  const targets = rollbackTargets(release);
  return targets.find(({ status }) => ['deployed', 'superseded', 'uninstalled'].includes(status)) ?? targets[0];
}
