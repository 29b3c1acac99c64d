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
  readonly path: string | undefined;
  /** In a projected volume, the source of the file. */
  readonly source?: string;
}

const filesOf = (items: readonly { path?: string }[] = [], source?: string): VolumeFile[] =>
  items.map(({ path }) => ({ path, source }));

function projectedFiles(projection: Input<IVolumeProjection>): VolumeFile[] {
  const {
    configMap,
    secret,
    downwardAPI,
    serviceAccountToken,
    clusterTrustBundle: bundle,
    podCertificate,
  } = projection;
  return [
    ...filesOf(configMap?.items, `ConfigMap "${configMap?.name}"`),
    ...filesOf(secret?.items, `Secret "${secret?.name}"`),
    ...filesOf(downwardAPI?.items, 'DownwardAPI'),
    { path: serviceAccountToken?.path, source: 'ServiceAccountToken' },
    { path: bundle?.path, source: `ClusterTrustBundle "${bundle?.name ?? bundle?.signerName}"` },
    { path: podCertificate?.certificateChainPath, source: 'PodCertificate chain' },
    { path: podCertificate?.keyPath, source: 'PodCertificate key' },
    { path: podCertificate?.credentialBundlePath, source: 'PodCertificate credential bundle' },
  ].filter(({ path }) => path);
}

/** Returns the volume's type as warnings name it, and its files. */
function contentOf({ configMap, secret, downwardAPI, projected }: Input<IVolume>): [string, VolumeFile[]] {
  if (configMap) return [`ConfigMap "${configMap.name}"`, filesOf(configMap.items)];
  if (secret) return [`Secret "${secret.secretName}"`, filesOf(secret.items)];
  if (downwardAPI) return ['DownwardAPI', filesOf(downwardAPI.items)];
  return ['Projected', projected?.sources?.flatMap(projectedFiles) ?? []];
}

function describeFile({ path = '', source }: VolumeFile) {
  let end = path.length;
  while (path[end - 1] === '/') end--;
  const trimmed = path.slice(0, end);
  return { directory: `${trimmed}/`, shown: JSON.stringify(trimmed) + (source ? ` (${source})` : '') };
}

function overlapWarnings(volume: Input<IVolume>): string[] {
  const [type, all] = contentOf(volume);
  if (all.length < 2) return [];
  const files = all.slice(0, FILES_MAX).map(describeFile);
  const warnings: string[] = [];
  for (const [i, { directory, shown }] of files.entries())
    for (const earlier of files.slice(0, i)) {
      if (!directory.startsWith(earlier.directory) && !earlier.directory.startsWith(directory)) continue;
      warnings.push(`volume "${volume.name}" (${type}): overlapping paths: ${shown} with ${earlier.shown}`);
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
