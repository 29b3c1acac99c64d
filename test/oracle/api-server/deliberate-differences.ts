/** The one list of answers in which Troupe differs from kube-apiserver on purpose. Any other difference is a fault. */
import type { Difference } from './compare.js';

export interface DeliberateDifference {
  /** The two cells of its row in docs/reference/differences-from-kubernetes.md. */
  readonly difference: string;
  readonly reason: string;
  readonly matches: (difference: Difference) => boolean;
}

export const deliberateDifferences: readonly DeliberateDifference[] = [];
