/** Selects the default class for objects that specify none. Pure. */
import type { KubeObject } from '../meta/object.js';

function byAge({ metadata: a }: Pick<KubeObject, 'metadata'>, { metadata: b }: Pick<KubeObject, 'metadata'>): number {
  if (a.creationTimestamp !== b.creationTimestamp) return a.creationTimestamp > b.creationTimestamp ? -1 : 1;
  return a.name < b.name ? -1 : 1;
}

/** Returns the newest class on which one of the annotations in `marks` is "true". */
export const newestDefault = <T extends Pick<KubeObject, 'metadata'>>(
  classes: readonly T[],
  marks: readonly string[],
): T | undefined => classes.filter((candidate) => isMarked(candidate, marks)).sort(byAge)[0];

export const isMarked = ({ metadata }: Pick<KubeObject, 'metadata'>, marks: readonly string[]): boolean =>
  marks.some((mark) => metadata.annotations?.[mark] === 'true');
