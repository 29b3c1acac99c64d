/** Finds the files of the manifests directory that are not applied. Pure. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { byCondition } from './cluster-findings.js';
import { conditionWith, type Finding, MINUTE } from './finding.js';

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
