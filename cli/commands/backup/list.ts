/** `troupe backup list` without a claim. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import { isHostPathRecord } from '../../../schemas/backups/host-paths.js';
import type { CoverageState, InventoryItem } from '../../../schemas/backups/inventory.js';
import { stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../../server/process/table.js';
import { describeGaps } from '../../../features/backups/client/cluster/describe-gaps.js';
import { describePolicy } from './describe-policy.js';
import { ignoreCodes } from '../../../features/backups/client/cluster/list-items.js';
import { cellsOf } from '../../../features/backups/client/target/list-snapshots.js';
import { type ListedClaim, readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readInventory } from '../../../features/backups/client/cluster/read-inventory.js';

interface ListOptions extends ConnectOptions {
  readonly namespace?: string;
  readonly output?: string;
}

/** The words of the table of claims. */
const STATUSES: Readonly<Record<CoverageState, string>> = {
  Covered: 'BackedUp',
  Pending: 'NoBackup',
  Failed: 'Failed',
  Uncovered: 'NotCovered',
  Empty: 'NotCovered',
  Accepted: 'Skipped',
  ReadOnly: 'ReadOnly',
};

/** A user who may not list all namespaces gets that of the kubeconfig's context. */
export async function listClaims(client: ClusterClient, { namespace, output }: ListOptions): Promise<void> {
  const backups = await readBackups(client, namespace).catch(namespace === undefined ? ignoreCodes(403) : undefined);
  if (!backups) return listClaims(client, { namespace: client.namespace || 'default', output });
  const { policy } = backups;
  const claims = backups.claims.filter(({ claim }) => !isHostPathRecord(claim));
  const inventory = await readInventory(client, backups, namespace);
  const others = inventory.filter(({ kind }) => kind !== 'Claim');
  if (output) {
    const stored = policy && { spec: policy.spec, status: policy.status };
    return stdout.json({ policy: stored, items: claims, notCovered: others.flatMap(asNotCovered), inventory });
  }
  const rows = claims.map((one) => [
    `${one.namespace}/${one.claim}`,
    one.state,
    ...cellsOf(one.last),
    one.message ?? '',
  ]);
  const head = ['CLAIM', 'STATUS', 'LAST SUCCESS', 'METHOD', 'PAUSE', 'SIZE', 'NOTE'];
  stdout.lines([...describePolicy(policy), ...(rows.length > 0 ? columnsOf([head, ...rows]) : ['No claims found.'])]);
  const otherRows = [...others.map(rowOf), ...backups.claims.flatMap((one) => rowsOfUnused(one, others))];
  const otherHead = ['NAMESPACE', 'OBJECT', 'DATA', 'STATUS', 'LAST SUCCESS', 'SIZE', 'NOTE'];
  if (otherRows.length > 0) stdout.lines(['', ...columnsOf([otherHead, ...otherRows])]);
  const gaps = policy === null ? [] : describeGaps(inventory);
  if (gaps.length > 0) stdout.lines(['', ...gaps]);
}

/** The entries of the JSON field `notCovered`: data without a claim that backups leave out. */
function asNotCovered({ namespace, objects, description: message, state }: InventoryItem): object[] {
  return state === 'Uncovered' || state === 'Accepted' ? objects.map((object) => ({ namespace, object, message })) : [];
}

function rowOf({ namespace, objects, description, state, last, message, record }: InventoryItem): string[] {
  const [time, , , size] = cellsOf(last);
  const note = state === 'Uncovered' ? '' : (message ?? `snapshots: ${namespace}/${record}`);
  return [namespace || '-', objects[0]!, description, STATUSES[state], time!, size!, note];
}

/** A host path that backups no longer include keeps its snapshots. */
function rowsOfUnused({ namespace, claim, snapshots }: ListedClaim, items: readonly InventoryItem[]): string[][] {
  const last = snapshots.at(-1);
  if (!last?.hostPath || items.some((item) => item.namespace === namespace && item.record === claim)) return [];
  const [time, , , size] = cellsOf(last);
  return [
    [namespace, '-', `the host path ${last.hostPath}`, 'Unused', time!, size!, `snapshots: ${namespace}/${claim}`],
  ];
}
