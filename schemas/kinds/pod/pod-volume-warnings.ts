/** Warnings about removed volume plugins, and about files of one volume that would overwrite each other. */
import type { IVolume, IVolumeProjection } from '../../api/core-v1.js';
import type { Input } from '../input.js';
import { claimSpecWarnings } from './claim-spec.js';
import type { Path } from './pod-path.js';

const DEPRECATED_VOLUMES: Record<string, string> = {
  cephfs: 'cephfs: deprecated in v1.28, non-functional in v1.31+',
  gitRepo: 'gitRepo: deprecated in v1.11, and disabled by default in v1.33+',
  glusterfs: 'glusterfs: deprecated in v1.25, non-functional in v1.26+',
  photonPersistentDisk: 'photonPersistentDisk: deprecated in v1.11, non-functional in v1.16+',
  quobyte: 'quobyte: deprecated in v1.22, non-functional in v1.25+',
  flocker: 'flocker: deprecated in v1.22, non-functional in v1.25+',
  storageos: 'storageOS: deprecated in v1.22, non-functional in v1.25+',
  scaleIO: 'scaleIO: deprecated in v1.16, non-functional in v1.22+',
  rbd: 'rbd: deprecated in v1.28, non-functional in v1.31+',
};

/** Every pair of files is compared, so only the first ones of a volume are. */
const FILES_MAX = 128;
const OVERLAPS_MAX = 16;

interface VolumeFile {
  readonly path?: string;
  /** In a projected volume, the source of the file. */
  readonly source?: string;
}

type Items = readonly VolumeFile[] | undefined;

function addFile(files: VolumeFile[], path: string | undefined, source: string): void {
  if (path) files.push({ path, source });
}

function addItems(files: VolumeFile[], items: Items, source: string): void {
  for (const { path } of items ?? []) addFile(files, path, source);
}

function addProjectedFiles(files: VolumeFile[], projection: Input<IVolumeProjection>): void {
  const { configMap, secret, downwardAPI, clusterTrustBundle: bundle, podCertificate } = projection;
  if (configMap) addItems(files, configMap.items, `ConfigMap "${configMap.name}"`);
  if (secret) addItems(files, secret.items, `Secret "${secret.name}"`);
  addItems(files, downwardAPI?.items, 'DownwardAPI');
  addFile(files, projection.serviceAccountToken?.path, 'ServiceAccountToken');
  if (bundle) addFile(files, bundle.path, `ClusterTrustBundle "${bundle.name ?? bundle.signerName}"`);
  addFile(files, podCertificate?.certificateChainPath, 'PodCertificate chain');
  addFile(files, podCertificate?.keyPath, 'PodCertificate key');
  addFile(files, podCertificate?.credentialBundlePath, 'PodCertificate credential bundle');
}

function filesOf({ configMap, secret, downwardAPI, projected }: Input<IVolume>): readonly VolumeFile[] {
  const plain = configMap ?? secret ?? downwardAPI;
  if (plain) return plain.items ?? [];
  const files: VolumeFile[] = [];
  for (const projection of projected?.sources ?? []) addProjectedFiles(files, projection);
  return files;
}

/** Returns the volume's type as warnings name it. */
function describeType({ configMap, secret, downwardAPI }: Input<IVolume>): string {
  if (configMap) return `ConfigMap "${configMap.name}"`;
  if (secret) return `Secret "${secret.secretName}"`;
  return downwardAPI ? 'DownwardAPI' : 'Projected';
}

function trimmedPath({ path = '' }: VolumeFile): string {
  let end = path.length;
  while (path[end - 1] === '/') end--;
  return path.slice(0, end);
}

const describeFile = (file: VolumeFile): string =>
  JSON.stringify(trimmedPath(file)) + (file.source ? ` (${file.source})` : '');

/** Whether `path` is `parent` or lies below it. */
const isWithin = (path: string, parent: string): boolean =>
  path.length > parent.length ? path[parent.length] === '/' && path.startsWith(parent) : path === parent;

/** Nearly every pod has a projected volume for its token, so texts are built only for an overlap. */
function overlapWarnings(volume: Input<IVolume>): string[] {
  const files = filesOf(volume);
  if (files.length < 2) return [];
  const paths = files.slice(0, FILES_MAX).map(trimmedPath);
  const warnings: string[] = [];
  for (let i = 1; i < paths.length; i++)
    for (let j = 0; j < i; j++) {
      if (!isWithin(paths[i]!, paths[j]!) && !isWithin(paths[j]!, paths[i]!)) continue;
      const pair = `${describeFile(files[i]!)} with ${describeFile(files[j]!)}`;
      warnings.push(`volume "${volume.name}" (${describeType(volume)}): overlapping paths: ${pair}`);
      if (warnings.length === OVERLAPS_MAX) return warnings;
    }
  return warnings;
}

export function volumeWarnings(path: Path, volume: Input<IVolume>): string[] {
  const warnings = overlapWarnings(volume);
  for (const field in volume) if (DEPRECATED_VOLUMES[field]) warnings.push(`${path}.${DEPRECATED_VOLUMES[field]}`);
  const claim = volume.ephemeral?.volumeClaimTemplate?.spec;
  if (claim)
    warnings.push(...claimSpecWarnings(path.child('ephemeral').child('volumeClaimTemplate').child('spec'), claim));
  if (volume.projected?.sources?.some((source) => Object.keys(source).length === 0))
    warnings.push(`volume "${volume.name}" (Projected) has no sources provided`);
  return warnings;
}
