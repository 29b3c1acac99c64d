/** Decides what a deployment changes in a claim that exists. Pure. */
import { SELECTED_NODE } from '../../schemas/kinds/storage/volume-annotations.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import { manifestOf } from './revisions.js';

/**
 * Returns the manifest that gives the claim the file's labels and annotations, or undefined if it has them. The claim
 * keeps its size and class, and what others have set.
 */
export function claimUpdateOf(wanted: Manifest, live: KubeObject): Manifest | undefined {
  const applied = manifestOf(live).metadata;
  // The stack sets this when it moves data into a claim, although no file has it.
  const node = applied.annotations?.[SELECTED_NODE];
  const annotations = { ...wanted.metadata.annotations, ...(node !== undefined && { [SELECTED_NODE]: node }) };
  if (deepEqual(applied.labels, wanted.metadata.labels) && deepEqual(applied.annotations, annotations))
    return undefined;
  const { accessModes, resources, storageClassName } = live['spec'];
  return {
    ...wanted,
    metadata: { ...wanted.metadata, annotations },
    spec: { accessModes, resources, storageClassName },
  };
}
