/** Formats the explanation of a pod's placement as text. */
import type {
  PastAuction,
  HypotheticalAuction,
  PlacementExplanation,
  PoolResponse,
  ScoredNode,
} from '../../../schemas/messages/placement.js';
import { isPinnedToOtherNode } from '../../../schemas/meta/node-hurdles.js';
import { columnsOf } from '../../../server/process/table.js';
import { requestsText } from '../../../schemas/placement/amounts.js';
import { policyFacts } from '../../../schemas/placement/policy-texts.js';
import { namesText, remedyRows } from '../../../schemas/placement/remedies.js';

type Shown = Omit<PlacementExplanation, 'kind'>;

const poolsShownMax = 10;

export function placementLines(shown: Shown): string[] {
  const { held, now } = shown;
  return [
    ...headLines(shown),
    ...(held ? ['', ...lastAuctionLines(held)] : []),
    ...(now ? ['', ...dryRunLines(shown, now)] : []),
  ];
}

function headLines(shown: Shown): string[] {
  const { pod, asks, schedulerName, priority, nominatedNode } = shown;
  const facts: [string, string][] = [
    ['Pod', pod],
    ['Requests', requestsText(asks)],
    ['Profile', schedulerName],
    ['Priority', String(priority)],
    ...(nominatedNode ? [['Nominated', nominatedNode] as [string, string]] : []),
    ...policyFacts(shown),
    ['Status', statusText(shown)],
  ];
  return facts.map(([name, text]) => `${`${name}:`.padEnd(14)}${text}`);
}

function statusText({ standing, node, message, schedulerName, profiles, held }: Shown): string {
  switch (standing) {
    case 'bound':
      return `scheduled on ${node}`;
    case 'waiting':
      if (!message && held?.node)
        return `assigned to ${held.node}, but waiting for its volumes or devices: see the events of its claims`;
      return `pending${message ? `: ${message}` : ': no scheduling attempt yet'}`;
    case 'gated':
      return 'gated: not scheduled until its spec.schedulingGates are removed';
    case 'ended':
      return `terminated or being deleted${node ? ` (on ${node})` : ''}`;
    case 'foreign':
      return `${node ? `scheduled on ${node}` : 'pending'}: no profile serves schedulerName ${JSON.stringify(schedulerName)} in this cluster, so another scheduler must bind the pod. Profiles: ${profiles.join(', ')} (add more with --scheduler-config)`;
  }
}

function lastAuctionLines({ at, pods, pools, asked, awarded, node }: PastAuction): string[] {
  const scopeText = pods === 1 ? 'for this pod only' : `for ${pods} identical pods, ${awarded} of which were placed`;
  const outcome = node ? `this pod was assigned to ${node}` : 'no node accepted this pod';
  return [
    `Auction at ${at}, ${scopeText}: ${asked.length} of ${pluralize(pools, 'pool')} queried, ${outcome}.`,
    ...poolLines(asked, 'PLACES', 'BEST (NODE ALONE)'),
  ];
}

function dryRunLines(shown: Shown, now: HypotheticalAuction): string[] {
  const { nodes, silentNodes, fitting, pools } = now;
  const silent = silentNodes > 0 ? `, and ${pluralize(silentNodes, 'other')} cannot be queried now` : '';
  const without = shown.standing === 'bound' ? ', as if the pod were not scheduled' : '';
  return [
    `Auction now${without}: ${pluralize(nodes, 'node')} in ${pluralize(pools.length, 'pool')}, ${fitting || 'none'} would accept it${silent}.`,
    ...(pools.length > 1 || silentNodes > 0 ? [...poolLines(pools, 'FIT'), ''] : []),
    ...scoreLines(shown, now),
    ...declineLines(now),
  ];
}

const pluralize = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;

/** Lists the pools that did not answer first, then the others by their best score. */
function poolLines(pools: readonly PoolResponse[], offers: string, best = 'BEST'): string[] {
  const worth = (pool: PoolResponse) => (pool.said === 'silent' ? Number.POSITIVE_INFINITY : (pool.best ?? -1));
  const sorted = pools.toSorted((a, b) => worth(b) - worth(a) || (a.pool < b.pool ? -1 : 1));
  const rows = sorted.slice(0, poolsShownMax).map(poolRow);
  const more = pools.length - rows.length;
  return indented([
    ...columnsOf([['POOL', 'NODES', offers, best, 'DECLINED'], ...rows]),
    ...(more > 0 ? [`… and ${pluralize(more, 'more pool')}; use -o json to see all`] : []),
  ]);
}

function poolRow({ pool, nodes, said, offers, best, reasons = {} }: PoolResponse): string[] {
  const declined = Object.entries(reasons).map(([reason, count]) => `${count} ${reason}`);
  const text =
    said === 'silent' ? 'no response: the bidder of this pool is starting or has no host' : declined.join(', ');
  return [pool, String(nodes), said === 'silent' ? '?' : String(offers), points(best), text];
}

const points = (value: number | undefined): string => (value === undefined ? '-' : value.toFixed(1));

/** Plugins whose scores differ between nodes get a column. The others are summarized in one line. */
function scoreLines({ node, weights = {} }: Shown, { best, runsOn }: HypotheticalAuction): string[] {
  if (best.length === 0) return [];
  const isListed = !runsOn || best.some((each) => each.node === runsOn.node);
  const shown = isListed ? best : [...best, runsOn];
  const plugins = [...new Set(shown.flatMap(({ parts }) => Object.keys(parts)))];
  const differs = (plugin: string) => new Set(shown.map(({ parts }) => points(parts[plugin] ?? 0))).size > 1;
  const columns = plugins.filter(differs);
  const same = plugins.filter((plugin) => !differs(plugin));
  const named = (plugin: string) => `${plugin}×${weights[plugin] ?? 1}`;
  const row = (each: ScoredNode) => [
    `${each.node}${each.node === node ? ' (current)' : ''}`,
    points(each.total),
    ...columns.map((plugin) => points(each.parts[plugin] ?? 0)),
  ];
  const rest = same.map((plugin) => `${named(plugin)} ${points(shown[0]!.parts[plugin] ?? 0)}`).join(', ');
  return [
    'Scores, highest first; ties are broken at random:',
    ...indented([
      ...columnsOf([['NODE', 'TOTAL', ...columns.map(named)], ...shown.map(row)]),
      ...(rest ? [`equal on all nodes: ${rest}`] : []),
    ]),
  ];
}

function declineLines({ reasons, obstacles: all, fitting, nodes, silentNodes }: HypotheticalAuction): string[] {
  if (reasons.length === 0) return nodes + silentNodes === 0 ? ['The cluster has no nodes.'] : [];
  const rows = reasons.map((count) => [String(count.nodes), count.reason, namesText(count)]);
  const other = all.flatMap(({ hurdles }) => hurdles).find(isPinnedToOtherNode);
  const obstacles = all.filter(({ hurdles }) => !hurdles.some(isPinnedToOtherNode));
  const change =
    fitting > 0
      ? 'What these nodes would need to accept the pod too:'
      : 'What would have to change (any one row is enough):';
  return [
    'Declined:',
    ...indented(columnsOf([['NODES', 'REASON', 'FOR EXAMPLE'], ...rows])),
    ...(obstacles.length > 0
      ? [change, ...indented(columnsOf([['NODES', 'FOR EXAMPLE', 'NEEDED'], ...remedyRows(obstacles)]))]
      : []),
    ...(other ? [`The pod is pinned to one node: ${other.what}.`] : []),
  ];
}

export const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
