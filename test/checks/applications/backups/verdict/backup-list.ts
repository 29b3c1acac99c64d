/** Reads the JSON of `troupe backup list`. Pure. */
import type { Volume } from './workloads.js';

interface Listed {
  readonly state: string;
  readonly last?: { readonly id: string; readonly time: string };
}

export interface BackupList {
  readonly items: readonly (Listed & { readonly namespace: string; readonly claim: string })[];
  readonly notCovered: readonly { readonly message: string }[];
  /** Absent in release 0.2.0. */
  readonly inventory?: readonly (Listed & { readonly name: string })[];
}

function findListed({ items, notCovered, inventory = [] }: BackupList, { kind, name }: Volume): Listed | undefined {
  if (kind === 'claim') return items.find(({ namespace, claim }) => `${namespace}/${claim}` === name);
  if (notCovered.some(({ message }) => message.includes(name))) return { state: 'NotCovered' };
  return inventory.find((item) => item.name === name);
}

export const isListed = (list: BackupList, volume: Volume): boolean => findListed(list, volume) !== undefined;

/** Undefined unless the list calls the volume covered. */
export function namedSnapshotOf(list: BackupList, volume: Volume): Listed['last'] {
  const listed = findListed(list, volume);
  return listed?.state === 'BackedUp' || listed?.state === 'Covered' ? listed.last : undefined;
}
