/** Decides which control-plane node applies a file that several of them have. Pure. */
import type { FileCondition, FileCopy, InventoryEntry } from '../../schemas/manifests/manifest-file.js';

/** The signed part of a ManifestFile. */
export interface FileState {
  /** Absent if no node has applied the file yet, or if it was removed from its owner. */
  readonly node: string | undefined;
  readonly hash: string | undefined;
  readonly inventory: readonly InventoryEntry[];
  readonly copies: readonly FileCopy[];
}

/** Returns the state after a node has reported its copy: it is either the owner or listed in `copies`. */
export function withCopy(state: FileState, own: FileCopy, isMember: (node: string) => boolean): FileState {
  const others = state.copies.filter(({ node }) => node !== own.node && isMember(node));
  const hasOtherOwner = state.node !== undefined && state.node !== own.node && isMember(state.node);
  // An outdated copy must not undo the owner's changes just because the owner is gone. Editing the copy overrides this.
  const isOutdated =
    own.hash !== state.hash && state.copies.some(({ node, hash }) => node === own.node && hash === own.hash);
  if (!hasOtherOwner && !isOutdated) return { ...state, ...own, copies: others };
  return { ...state, copies: [...others, own].toSorted((a, b) => a.node.localeCompare(b.node)) };
}

/** Returns the state of a file that a node no longer has. */
export const withoutCopy = (state: FileState, own: string): FileState => ({
  ...state,
  node: state.node === own ? undefined : state.node,
  copies: state.copies.filter(({ node }) => node !== own),
});

/** Undefined if only one node has the file. */
export function consistencyOf({ node, hash, copies }: FileState): FileCondition | undefined {
  if (copies.length === 0) return undefined;
  const differing = copies.filter((copy) => copy.hash !== hash).map((copy) => copy.node);
  if (differing.length === 0)
    return { type: 'Consistent', status: 'True', reason: 'Same', message: 'all copies have the same objects' };
  const applied = node === undefined ? 'the last one applied' : `the one on ${node}`;
  const message = `the copy on ${differing.join(', ')} differs from ${applied}, and is not applied`;
  return { type: 'Consistent', status: 'False', reason: 'CopyDiffers', message };
}
