/** `troupe access report`: shows the denials that a cluster of release 0.3.0 records while it enforces nothing. */
import path from 'node:path';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import {
  type AccessReport,
  mergeAccessReports,
  REPORT_LABEL,
} from '../../../migrations/readers/schemas/access-report.js';
import { ENFORCED, hasEnforcedAnnotation } from '../../../schemas/kinds/core/enforcement.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { commandLine, dataFlag } from '../../../server/process/command-line.js';
import { stdout } from '../../../server/process/terminal.js';
import { clusterArguments } from '../../flags/cluster-flags.js';
import { columnsOf } from '../../../server/process/table.js';

export interface ReportOptions extends ConnectOptions {
  readonly output?: 'json';
}

export const KUBE_SYSTEM_PATH = `/api/v1/namespaces/${ENFORCED.namespace}`;

/** Throws a one-line Error. */
export async function report(options: ReportOptions): Promise<void> {
  const client = await ClusterClient.connect(options);
  try {
    const enforces = hasEnforcedAnnotation(await client.get<KubeObject>(KUBE_SYSTEM_PATH));
    const found = await fetchAccessReport(client);
    if (options.output === 'json') stdout.json({ enforces, ...found });
    else stdout.lines(enforces ? formatEnforced(found) : formatPreview(found, options));
  } finally {
    client.close();
  }
}

export async function fetchAccessReport(client: ClusterClient): Promise<AccessReport> {
  const labelSelector = `${REPORT_LABEL}=true`;
  return mergeAccessReports(await client.list(`${KUBE_SYSTEM_PATH}/configmaps`, { labelSelector }));
}

function formatEnforced(found: AccessReport): string[] {
  if (found.refusals.length === 0) return ['Access rules are enforced in this cluster, so there is nothing to report.'];
  return ['Access rules are enforced in this cluster. Before that, they would have denied:', ...formatDenials(found)];
}

function formatPreview(found: AccessReport, options: ConnectOptions): string[] {
  const [, data] = options.data === undefined ? [] : dataFlag(path.resolve(options.data));
  const next = `\`${commandLine('access', ['enforce', ...clusterArguments({ ...options, data })])}\` enforces the rules.`;
  if (found.refusals.length === 0) return [`No request would have been denied so far. ${next}`];
  return [
    `Requests that would have been denied since ${found.since}:`,
    ...formatDenials(found),
    `Grant roles to the users who need them (see docs/security/access.md#grant-access). Then ${next}`,
  ];
}

function formatDenials({ dropped, refusals }: AccessReport): string[] {
  const rows = refusals.map(({ who, what, why, count, last }) => [who, what, why, String(count), last]);
  return [
    '',
    ...columnsOf([['WHO', 'WHAT', 'WHY', 'TIMES', 'LAST'], ...rows]),
    '',
    ...(dropped > 0 ? [`${dropped} more were not recorded because the report is full.`] : []),
  ];
}
