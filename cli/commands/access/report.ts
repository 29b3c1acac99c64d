/** `troupe access report`: merges the would-be denials that each process recorded into one table. */
import { isEnforced } from '../../../schemas/kinds/core/enforcement.js';
import { ACCESS_REPORT, type AccessReport, type ReportedDenial } from '../../../schemas/messages/access-report.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { commandLine, dataFlag } from '../../../server/process/command-line.js';
import { clusterArguments } from '../../flags/cluster-flags.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { columnsOf } from '../../../server/process/table.js';
import path from 'node:path';
import { stdout } from '../../../server/process/terminal.js';

export interface ReportOptions extends ConnectOptions {
  readonly output?: 'json';
}

const { namespace, labels, field } = ACCESS_REPORT;
const labelSelector = Object.entries(labels)
  .map(([name, value]) => `${name}=${value}`)
  .join(',');

/** Throws a one-line Error. */
export async function report(options: ReportOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const enforces = isEnforced(await client.get<KubeObject>(`/api/v1/namespaces/${namespace}`));
    const found = await fetchAccessReport(client);
    if (options.output === 'json') stdout.json({ enforces, ...found });
    else stdout.lines(formatReport(enforces, found, options));
  } finally {
    client.close();
  }
}

/** Returns the would-be denials of all processes, most frequent first. */
export async function fetchAccessReport(client: ClusterClient): Promise<AccessReport> {
  const { items } = await client.get<{ readonly items: readonly KubeObject[] }>(
    `/api/v1/namespaces/${namespace}/configmaps`,
    { labelSelector },
  );
  return mergeReports(items.map((map) => JSON.parse(map['data'][field]) as AccessReport));
}

function mergeReports(reports: readonly AccessReport[]): AccessReport {
  const rows = new Map<string, ReportedDenial>();
  for (const rejection of reports.flatMap(({ refusals }) => refusals)) {
    const key = JSON.stringify([rejection.who, rejection.what, rejection.why]);
    const { count, last } = rows.get(key) ?? { count: 0, last: '' };
    rows.set(key, {
      ...rejection,
      count: count + rejection.count,
      last: last > rejection.last ? last : rejection.last,
    });
  }
  return {
    since: reports.map(({ since }) => since).sort()[0] ?? '',
    dropped: reports.reduce((sum, { dropped }) => sum + dropped, 0),
    refusals: [...rows.values()].sort((a, b) => b.count - a.count),
  };
}

function formatReport(
  enforces: boolean,
  { since, dropped, refusals }: AccessReport,
  options: ConnectOptions,
): string[] {
  if (enforces) return ['Access rules are enforced in this cluster, so there is nothing to report.'];
  const [, data] = options.data === undefined ? [] : dataFlag(path.resolve(options.data));
  const next = `\`${commandLine('access', ['enforce', ...clusterArguments({ ...options, data })])}\` enforces the rules.`;
  if (refusals.length === 0) return [`No request would have been denied so far. ${next}`];
  const rows = refusals.map(({ who, what, why, count, last }) => [who, what, why, String(count), last]);
  return [
    `Requests that would have been denied since ${since}:`,
    '',
    ...columnsOf([['WHO', 'WHAT', 'WHY', 'TIMES', 'LAST'], ...rows]),
    '',
    ...(dropped > 0 ? [`${dropped} more were not recorded because the report is full.`] : []),
    `Grant roles to the users who need them (see docs/security/access.md#grant-access). Then ${next}`,
  ];
}
