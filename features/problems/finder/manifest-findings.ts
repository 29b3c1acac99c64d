/** Finds the files of the manifests directory that are not applied. Pure. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import {
  type DirectoryFailure,
  FAILURE_LIFETIME_MS,
  FAILURE_SECRET_PREFIX,
} from '../../../schemas/manifests/directory-failure.js';
import type { KubeObject, Secret } from '../../../schemas/meta/object.js';
import { byCondition } from './cluster-findings.js';
import { conditionWith, type Finding, MINUTE, sentence, timeOr } from './finding.js';

const FIX = 'Fix the file; nothing is pruned until then. If the file no longer exists, delete this ManifestFile.';

const failed = (graceMs: number) =>
  byCondition('Applied', 'False', 'ManifestFailed', 'The file is not fully applied', FIX, graceMs);

/** The grace period covers a tool that copies a file to one node after another. */
const differing = byCondition(
  'Consistent',
  'False',
  'ManifestFailed',
  'Control-plane nodes have different copies of the file',
  'Make the copies identical, or keep only one.',
  MINUTE,
);

export function findInManifestFile(file: KubeObject): Finding[] {
  const isWaiting = conditionWith(file, 'Applied', 'False')?.reason === 'Waiting';
  return [...failed(isWaiting ? MINUTE : 0)(file), ...differing(file)];
}

export const isDirectoryFailure = ({ namespace, name }: CacheEntry): boolean =>
  namespace === 'kube-system' && name.startsWith(FAILURE_SECRET_PREFIX);

export function findDirectoryFailure(secret: KubeObject): Finding[] {
  const read = (key: keyof DirectoryFailure): string =>
    Buffer.from((secret as Secret).data?.[key] ?? '', 'base64').toString();
  const node = secret.metadata.name.slice(FAILURE_SECRET_PREFIX.length);
  return [
    {
      reason: 'ManifestFailed',
      sinceMs: timeOr(secret),
      untilMs: timeOr(secret, read('time')) + FAILURE_LIFETIME_MS,
      cause: `No file of the manifests directory is applied on node ${node}: ${sentence(read('message'))}`,
      advice: 'Correct the cause, or empty the directory.',
    },
  ];
}
