/** Whether the cluster's ingress proxy is enabled. The setting is a record in the store. */
export type EdgeSwitch = 'on' | 'off';

export const EDGE_RECORD = 'cluster/edge';

interface Records {
  getRecord(name: string): Promise<Uint8Array | undefined>;
}

/** Returns undefined for a cluster created by an earlier version, which stored Ingresses but did not serve them. */
export async function edgeSwitchIn(records: Records): Promise<EdgeSwitch | undefined> {
  const record = await records.getRecord(EDGE_RECORD);
  if (!record) return undefined;
  return Buffer.from(record).toString() === 'on' ? 'on' : 'off';
}
