/** Formats site reports for `troupe sites`. Pure. */
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { SiteNodeReport, SiteReport } from '../../../schemas/sites/site-report.js';
import { ageText } from '../../output/age-text.js';
import { columnsOf } from '../../../server/process/table.js';

const HEAD = ['READY', 'LAST CONTACT', 'SENT', 'RECEIVED', 'VERSION', 'PENDING'];
const NONE = '<none>';
const UNKNOWN = '<unknown>';
const OFF = '<healing off>';

export function siteLines(sites: readonly SiteReport[], nowMs: number): string[] {
  if (sites.length === 0) return ['No sites found.'];
  const rows = sites.map(({ name, nodes, nodeLoss }) => [name, ...cellsOf(nodes, nowMs), survivalText(nodeLoss)]);
  const atRisk = sites.find(({ nodeLoss }) => nodeLoss?.some(({ survives }) => !survives));
  const hint = atRisk ? ['', `To see why a site would not survive, name it: troupe sites ${atRisk.name}`] : [];
  return [...tableOf('SITE', rows), ...hint];
}

export function nodeLines({ name, nodes, nodeLoss }: SiteReport, nowMs: number): string[] {
  if (nodes.length === 0) return [`Site ${name} has no nodes.`];
  const rows = nodes.map((one) => [
    one.name,
    ...cellsOf([one], nowMs),
    survivalText(nodeLoss?.filter(({ node }) => node === one.name)),
  ]);
  const why = (nodeLoss ?? []).flatMap(({ node, reasons }) =>
    reasons ? ['', `The site would not survive the loss of ${node}:`, ...reasons.map((reason) => `  ${reason}`)] : [],
  );
  return [...tableOf('NODE', rows), ...why];
}

/** The last column is shown only if a site has healing. */
function tableOf(subject: string, rows: readonly string[][]): string[] {
  const table = [[subject, ...HEAD, 'SURVIVES NODE LOSS'], ...rows];
  return columnsOf(rows.every((row) => row.at(-1) === OFF) ? table.map((row) => row.slice(0, -1)) : table);
}

function survivalText(nodeLoss: SiteReport['nodeLoss']): string {
  if (!nodeLoss?.length) return nodeLoss ? UNKNOWN : OFF;
  const needed = nodeLoss.flatMap(({ node, survives }) => (survives ? [] : node));
  if (needed.length === 0) return 'yes';
  return needed.length === nodeLoss.length ? 'no' : `no (${needed.join(',')})`;
}

function cellsOf(nodes: readonly SiteNodeReport[], nowMs: number): string[] {
  const contactsMs = nodes.flatMap(({ lastContactTime }) => (lastContactTime ? [parseTime(lastContactTime)] : []));
  const traffic = nodes.flatMap((node) => node.traffic ?? []);
  const missing = nodes.length === 0 ? NONE : UNKNOWN;
  const total = (field: 'sentBytes' | 'receivedBytes') =>
    traffic.length === 0 ? missing : formatBytes(traffic.reduce((sum, counts) => sum + counts[field], 0));
  const versions = new Set(nodes.map(({ version }) => versionText(version)));
  return [
    `${nodes.filter(({ ready }) => ready).length}/${nodes.length}`,
    contactsMs.length === 0 ? missing : `${ageText(Math.max(0, nowMs - Math.max(...contactsMs)))} ago`,
    total('sentBytes'),
    total('receivedBytes'),
    [...versions].sort().join(',') || NONE,
    pendingText(nodes),
  ];
}

/** Returns Troupe's part of a kubelet version. An agent chooses the text, so it must not control the terminal. */
const versionText = (version: string): string =>
  version
    .replace(/^.*\+troupe\./, '')
    .replace(/[^\w.+-]/g, '?')
    .slice(0, 40) || UNKNOWN;

function pendingText(nodes: readonly SiteNodeReport[]): string {
  const pods = nodes.reduce((sum, { pendingPods = 0 }) => sum + pendingPods, 0);
  const feeds = new Set(nodes.flatMap(({ pendingFeeds = [] }) => pendingFeeds));
  const unknown = nodes.filter(({ pendingFeeds }) => pendingFeeds === undefined).length;
  const count = (amount: number, noun: string) => `${amount} ${noun}${amount === 1 ? '' : 's'}`;
  const parts = [
    ...(pods > 0 ? [count(pods, 'pod')] : []),
    ...(feeds.size > 0 ? [count(feeds.size, 'feed')] : []),
    ...(unknown > 0 ? [`feeds of ${count(unknown, 'node')} unknown`] : []),
  ];
  return parts.join(', ') || NONE;
}
