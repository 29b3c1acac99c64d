/** Formats the explanation of a pod's placement as text. */
import type {
  PastAuction,
  HypotheticalAuction,
  PlacementExplanation,
  PoolResponse,
  ScoredNode,
} from '../../../schemas/messages/placement.js';
import { isPinnedToOtherNode } from '../../../schemas/meta/node-hurdles.js';
import { columnsOf } from '../../output/table.js';
import { requestsText } from './amounts.js';
import { namesText, remedyRows } from './remedies.js';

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
    ['Asks for', requestsText(asks)],
    ['Profile', schedulerName],
    ['Priority', String(priority)],
    ...(nominatedNode ? [['Kept for it', nominatedNode] as [string, string]] : []),
    ['Stands', statusText(shown)],
  ];
  return facts.map(([name, text]) => `${`${name}:`.padEnd(14)}${text}`);
}

function statusText({ standing, node, message, schedulerName, profiles, held }: Shown): string {
  switch (standing) {
    case 'bound':
      return `runs on ${node}`;
    case 'waiting':
      if (!message && held?.node)
        return `has won ${held.node}, and waits for its volumes or devices: the events of its claims say why`;
      return `waits${message ? `: ${message}` : ', and has not been auctioned yet'}`;
    case 'gated':
      return 'is not auctioned before its spec.schedulingGates are gone';
    case 'ended':
      return `has ended, or is being deleted${node ? ` (on ${node})` : ''}`;
    case 'foreign':
      return `${node ? `runs on ${node}` : 'waits'}: no profile serves schedulerName ${JSON.stringify(schedulerName)} here, so another scheduler is to bind it. Profiles: ${profiles.join(', ')} (--scheduler-config adds some)`;
  }
}

function lastAuctionLines({ at, pods, pools, asked, awarded, node }: PastAuction): string[] {
  const alike = pods === 1 ? 'of this pod alone' : `of ${pods} equal pods, ${awarded} of which got places`;
  const outcome = node ? `this one was awarded ${node}` : 'nobody took this one';
  return [
    `Auction at ${at}, ${alike}: ${asked.length} of ${counted(pools, 'pool')} asked, ${outcome}.`,
    ...poolLines(asked, 'PLACES', 'BEST (NODE ALONE)'),
  ];
}

function dryRunLines(shown: Shown, now: HypotheticalAuction): string[] {
  const { nodes, silentNodes, fitting, pools } = now;
  const silent = silentNodes > 0 ? `, and nobody speaks for ${counted(silentNodes, 'other')} now` : '';
  const without = shown.standing === 'bound' ? ', had it no place yet' : '';
  return [
    `Auction now${without}: ${counted(nodes, 'node')} in ${counted(pools.length, 'pool')}, ${fitting || 'none'} would take it${silent}.`,
    ...(pools.length > 1 || silentNodes > 0 ? [...poolLines(pools, 'FIT'), ''] : []),
    ...scoreLines(shown, now),
    ...declineLines(now),
  ];
}

const counted = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;

/** Lists the pools that did not answer first, then the others by their best score. */
function poolLines(pools: readonly PoolResponse[], offers: string, best = 'BEST'): string[] {
  const worth = (pool: PoolResponse) => (pool.said === 'silent' ? Number.POSITIVE_INFINITY : (pool.best ?? -1));
  const sorted = pools.toSorted((a, b) => worth(b) - worth(a) || (a.pool < b.pool ? -1 : 1));
  const rows = sorted.slice(0, poolsShownMax).map(poolRow);
  const more = pools.length - rows.length;
  return indented([
    ...columnsOf([['POOL', 'NODES', offers, best, 'DECLINED'], ...rows]),
    ...(more > 0 ? [`… and ${counted(more, 'more pool')}: -o json`] : []),
  ]);
}

function poolRow({ pool, nodes, said, offers, best, reasons = {} }: PoolResponse): string[] {
  const declined = Object.entries(reasons).map(([reason, count]) => `${count} ${reason}`);
  const text = said === 'silent' ? 'no answer: its bidder has no owner now, or is being started' : declined.join(', ');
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
    `${each.node}${each.node === node ? ' (runs there)' : ''}`,
    points(each.total),
    ...columns.map((plugin) => points(each.parts[plugin] ?? 0)),
  ];
  const rest = same.map((plugin) => `${named(plugin)} ${points(shown[0]!.parts[plugin] ?? 0)}`).join(', ');
  return [
    'Scores, the best first; chance decides among equals:',
    ...indented([
      ...columnsOf([['NODE', 'TOTAL', ...columns.map(named)], ...shown.map(row)]),
      ...(rest ? [`the same for all: ${rest}`] : []),
    ]),
  ];
}

function declineLines({ reasons, obstacles: all, fitting, nodes, silentNodes }: HypotheticalAuction): string[] {
  if (reasons.length === 0) return nodes + silentNodes === 0 ? ['The cluster has no nodes.'] : [];
  const rows = reasons.map((count) => [String(count.nodes), count.reason, namesText(count)]);
  const other = all.flatMap(({ hurdles }) => hurdles).find(isPinnedToOtherNode);
  const obstacles = all.filter(({ hurdles }) => !hurdles.some(isPinnedToOtherNode));
  const change =
    fitting > 0 ? 'What these nodes would need to take it too:' : 'What would have to change; any line is enough:';
  return [
    'Declined:',
    ...indented(columnsOf([['NODES', 'REASON', 'FOR EXAMPLE'], ...rows])),
    ...(obstacles.length > 0
      ? [change, ...indented(columnsOf([['NODES', 'FOR EXAMPLE', 'NEEDED'], ...remedyRows(obstacles)]))]
      : []),
    ...(other ? [`The pod is for one node alone: ${other.what}.`] : []),
  ];
}

export const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
