/** Orders and summarizes machine records. Pure. */
import { isOutdatedNode } from '../kinds/core/outdated-node.js';
import type { Node } from '../meta/object.js';
import { isMachineRecord, type MachineRecord } from './machine-record.js';
import type { MachineSummary } from './machine-summary.js';

/** Control-plane nodes come first, in join order. Invalid records, such as manually edited ones, are skipped. */
export function orderMachines(records: readonly MachineRecord[]): MachineRecord[] {
  const order = ({ address, since, name }: MachineRecord) => `${address === undefined ? 1 : 0} ${since} ${name}`;
  return records.filter(isMachineRecord).toSorted((a, b) => (order(a) < order(b) ? -1 : 1));
}

export function summarizeMachine(machine: MachineRecord, nodeOf: (name: string) => Node | undefined): MachineSummary {
  const { name, address, nonVoting, since, simulated, site, publicEndpoint } = machine;
  const node = nodeOf(simulated === undefined ? name : `${name}-1`);
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status;
  const internal = node?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
  return {
    name,
    role: nonVoting ? 'non-voting' : address === undefined ? 'pods' : 'control',
    address: address ?? nonVoting?.address ?? internal ?? '<unknown>',
    node: ready === 'True' ? 'Ready' : node ? 'NotReady' : '<none>',
    version: /\+troupe\.(.+)/.exec(node?.status?.nodeInfo?.kubeletVersion ?? '')?.[1] ?? '<unknown>',
    ...(isOutdatedNode(node?.status) && { isOutdated: true }),
    since,
    site,
    publicEndpoint,
    hosts: nonVoting?.hosts,
  };
}
