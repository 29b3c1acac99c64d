/** Whether the cluster serves HTTP from outside: a record of its store says so. */
export type EdgeSwitch = 'on' | 'off';

export const EDGE_RECORD = 'cluster/edge';

interface Records {
  getRecord(name: string): Promise<Uint8Array | undefined>;
}

/** Undefined in a cluster that an earlier version founded, where Ingresses were only stored. */
export async function edgeSwitchIn(records: Records): Promise<EdgeSwitch | undefined> {
  const record = await records.getRecord(EDGE_RECORD);
  if (!record) return undefined;
  return Buffer.from(record).toString() === 'on' ? 'on' : 'off';
}
