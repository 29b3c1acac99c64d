/** Puts a chart archive of the manifests directory into the HelmChart that names it. Pure. */
import path from 'node:path';
import { HELM_GROUP } from '../../schemas/helm/helm-chart.js';
import { isLocalArchive, K3S_STATIC_URL } from './k3s-fields.js';
import type { Manifest } from './parse-manifests.js';
import type { Content } from './read-entries.js';

export const isHelmChart = ({ apiVersion, kind }: { apiVersion: string; kind: string }): boolean =>
  kind === 'HelmChart' && apiVersion.startsWith(`${HELM_GROUP}/`);

/** The archive is still being written. */
export class BusyArchiveError extends Error {}

/** Only `archives` are candidates, so a path cannot leave the directory. Throws one line with a position. */
export function embedArchive(manifest: Manifest, archives: readonly Content[], used: Set<string>): Manifest {
  const { object, file, describe } = manifest;
  const { chart, ...spec }: Readonly<Record<string, unknown>> = isHelmChart(object) ? (object.spec ?? {}) : {};
  if (typeof chart !== 'string' || !isLocalArchive(chart) || 'chartContent' in spec) return manifest;
  const relative = chart.replace(K3S_STATIC_URL, '');
  const beside = (name: string) => path.join(path.dirname(file), name);
  const names = relative === chart ? [beside(chart)] : [relative, beside(path.basename(relative))];
  const archive = path.isAbsolute(relative) ? undefined : archives.find(({ name }) => names.includes(name));
  if (!archive) throw new Error(describe(`the manifests directory has no archive ${relative}`, 'spec.chart'));
  used.add(archive.name);
  if ('error' in archive) {
    const message = describe(`cannot read ${archive.name}: ${archive.error}`, 'spec.chart');
    throw archive.isBusy ? new BusyArchiveError(message) : new Error(message);
  }
  return { ...manifest, object: { ...object, spec: { ...spec, chartContent: archive.bytes.toString('base64') } } };
}
