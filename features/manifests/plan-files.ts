/** Turns the contents of the manifests directory into the objects to apply, by file. Pure. */
import { createHash } from 'node:crypto';
import type { ApiObject } from '../../client/session.js';
import { BusyArchiveError, embedArchive } from './embed-archive.js';
import { readK3sSpec } from './k3s-fields.js';
import { type Manifest, parseManifests } from './parse-manifests.js';
import type { Content, Contents } from './read-entries.js';
import { type K3sObject, translateK3sChart } from './translate-k3s-chart.js';

export interface PlannedFile {
  readonly name: string;
  /** Of the objects, so it ignores comments and line endings, and covers archives and HelmChartConfigs. */
  readonly hash: string;
  /** Empty if there is an error. */
  readonly manifests: readonly Manifest[];
  readonly error?: string | undefined;
  /** The error is that the file is still being written. */
  readonly isBusy?: boolean | undefined;
  readonly warnings: readonly string[];
}

export interface Plan {
  readonly files: readonly PlannedFile[];
  readonly unusedArchives: readonly string[];
}

interface Draft {
  readonly name: string;
  readonly warnings: string[];
  isBusy: boolean | undefined;
  manifests: readonly Manifest[];
  error?: string;
}

const K3S_VERSION = 'helm.cattle.io/v1';
const isK3s = ({ apiVersion, kind }: ApiObject, wanted: string) => apiVersion === K3S_VERSION && kind === wanted;
const nameOf = ({ metadata }: ApiObject) => `${metadata.namespace || 'default'}/${metadata.name}`;

export const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex');

export function planFiles({ manifests, archives }: Contents): Plan {
  const drafts = manifests.map(parse);
  const all = (kind: string) => drafts.flatMap((draft) => draft.manifests.filter(({ object }) => isK3s(object, kind)));
  const charts = new Set(all('HelmChart').map(({ object }) => nameOf(object)));
  const configs = Map.groupBy(all('HelmChartConfig'), ({ object }) => nameOf(object));
  const used = new Set<string>();
  const translate = (manifest: Manifest, draft: Draft): readonly Manifest[] => {
    const { object, describe } = manifest;
    if (!object.apiVersion.startsWith('helm.cattle.io/')) return [manifest];
    const warn = (message: string) => void draft.warnings.push(message);
    const [config, second] = configs.get(nameOf(object)) ?? [];
    if (!isK3s(object, 'HelmChart') && !isK3s(object, 'HelmChartConfig'))
      throw new Error(describe(`only HelmChart and HelmChartConfig of ${K3S_VERSION} are understood`, 'kind'));
    if (second) throw new Error(second.describe(`it is also defined in ${config!.file}`));
    const own = { ...manifest, spec: readK3sSpec(manifest, warn) };
    if (object.kind === 'HelmChart')
      return translateK3sChart(own, config && readQuietly(config), warn).map((made) => ({ ...manifest, object: made }));
    if (charts.has(nameOf(object))) return [];
    throw new Error(describe(`it has no effect, because no readable file has k3s' HelmChart ${nameOf(object)}`));
  };
  for (const draft of drafts)
    attempt(draft, () =>
      draft.manifests
        .flatMap((manifest) => translate(manifest, draft))
        .map((made) => embedArchive(made, archives, used)),
    );
  const files = drafts.map((draft) => ({
    ...draft,
    hash: hashOf(draft.error ?? draft.manifests.map(({ object }) => object)),
  }));
  const isUsageKnown = drafts.every(({ error }) => error === undefined);
  return { files, unusedArchives: archives.map(({ name }) => name).filter((name) => isUsageKnown && !used.has(name)) };
}

/** A HelmChartConfig's warnings belong to its own file. */
const readQuietly = (config: Manifest): K3sObject => ({ ...config, spec: readK3sSpec(config, () => {}) });

function parse(content: Content): Draft {
  const { name } = content;
  const draft: Draft = { name, warnings: [], manifests: [], isBusy: 'error' in content && content.isBusy };
  if ('error' in content) draft.error = `${name}: ${content.error}`;
  else attempt(draft, () => parseManifests(name, content.bytes));
  return draft;
}

function attempt(draft: Draft, work: () => readonly Manifest[]): void {
  try {
    draft.manifests = work();
  } catch (error) {
    draft.manifests = [];
    draft.error = (error as Error).message;
    draft.isBusy = error instanceof BusyArchiveError;
  }
}
