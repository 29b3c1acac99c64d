/** `troupe logs`: searches, follows or purges the nodes' log archives through `/troupe/v1/logs`. */
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { ClusterClient } from '../../../client/cluster-client.js';
import { ResourceTypes } from '../../../client/resource-types.js';
import { responseTimeMs } from '../../../client/response-time.js';
import { hasCode } from '../../../client/server-error.js';
import { ForegroundClock } from '../../../runtime/process/clock.js';
import type { PurgeResult, SearchItem, SearchSummary } from '../../../schemas/logs/log-search.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import { commandText } from '../../../server/process/command-line.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { failureLines, gapText, lineText } from './logs-view.js';
import { type OpenedSearch, resumeSearch } from './resume-search.js';
import {
  lineParameters,
  type LogsOptions,
  type Parameters,
  rejectFlags,
  selectorParameters,
} from './search-parameters.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

const PATH = '/troupe/v1/logs';
const INCOMPLETE = 2;

const counted = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`;
const warn = (line: string) => stderr.line(line);

/** Throws a one-line Error on failure. */
export async function runLogs(targets: readonly string[], options: LogsOptions, isTailDefault: boolean): Promise<void> {
  const lines = lineParameters(options, Date.now());
  const { since, until, grep, stream, follow } = options;
  if (!options.purge) rejectFlags({ '--yes': options.yes }, 'applies only to --purge');
  else {
    const flags = { '--since': since, '--until': until, '--grep': grep, '--stream': stream, '--follow': follow };
    rejectFlags({ ...flags, '--tail': !isTailDefault }, 'does not apply to --purge, which deletes whole logs');
  }
  const client = await ClusterClient.connect(options);
  try {
    const selector = {
      ...selectorParameters(options, client.namespace),
      ...(await targetParameters(client, targets, options)),
    };
    if (options.purge) return await purge(client, selector, options);
    const open = async (resumed: Parameters): Promise<OpenedSearch> => {
      const response = await client.open('GET', PATH, { query: { ...selector, ...lines, ...resumed } });
      return { openedMs: responseTimeMs(response), batches: batchesOf(response) };
    };
    const batches = follow ? resumeSearch({ clock: new ForegroundClock(), open, warn }) : (await open({})).batches;
    await search(batches, options, isTailDefault);
  } catch (error) {
    if (hasCode(error, 404) && !error.status.reason)
      throw new Error(`this cluster has no log search: use ${commandText('k', 'logs POD')}`);
    throw error;
  } finally {
    client.close();
  }
}

/** Targets are matched against the archive, so they need not exist any more. */
async function targetParameters(
  client: ClusterClient,
  targets: readonly string[],
  options: LogsOptions,
): Promise<Parameters> {
  if (targets.length === 0) return {};
  if (options.system) throw new Error('--system takes no pod or workload: use --node and --container');
  const names = targets.map((target) => target.replace(/^(po|pods?)\//, ''));
  if (names.includes('')) throw new Error('the name of a pod must not be empty');
  if (!names.some((name) => name.includes('/'))) return { pod: names };
  const [type = '', name, ...rest] = names[0]!.split('/');
  if (names.length > 1 || !name || rest.length > 0)
    throw new Error('specify pod names, or one workload such as deploy/web');
  const { kind, group } = (await ResourceTypes.of(client)).named(type);
  if (kind !== 'Service' || group !== '' || options.events) return { owner: `${kind}/${name}` };
  if (options.allNamespaces) throw new Error('a Service needs a namespace: use -n instead of -A');
  const namespace = encodeURIComponent(options.namespace ?? client.namespace);
  const service = await client.get<{ spec: { selector?: Record<string, string> } }>(
    `/api/v1/namespaces/${namespace}/services/${encodeURIComponent(name)}`,
  );
  const terms = Object.entries(service.spec.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  if (terms.length === 0) throw new Error(`service ${name} has no selector`);
  return { labelSelector: [...terms, ...(options.selector ? [options.selector] : [])].join() };
}

/** Yields the items of each chunk together, so that they are printed in one write. */
async function* batchesOf(response: Readable): AsyncGenerator<SearchItem[]> {
  let rest = '';
  try {
    for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
      const lines = chunk.split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop()!;
      yield lines.filter(Boolean).map((line) => JSON.parse(line) as SearchItem);
    }
  } catch (error) {
    throw new Error(`the connection to the API server was interrupted: ${(error as Error).message}`);
  }
}

async function search(batches: OpenedSearch['batches'], options: LogsOptions, isTailDefault: boolean): Promise<void> {
  const failures: NodeFailure[] = [];
  let summary: SearchSummary | undefined;
  let output: string[] = [];
  process.stdout.once('error', () => process.exit()); // A reader such as `head` has seen enough.
  const flush = async () => {
    const isFull = output.length > 0 && !stdout.lines(output);
    output = [];
    if (isFull) await once(process.stdout, 'drain');
  };
  for await (const items of batches) {
    for (const item of items) {
      if (options.output === 'json') output.push(JSON.stringify(item));
      else if (item.kind === 'Line') output.push(lineText(item, options));
      else await flush();
      if (item.kind === 'Summary') summary = item;
      if (item.kind === 'NodeFailure') failures.push(item);
      if (options.output === 'json') continue;
      if (item.kind === 'Gap') warn(gapText(item, options));
      if (summary) for (const line of failureLines(failures.splice(0))) warn(line);
      if (item.kind === 'Summary' && !options.follow) noteOn(item, options, isTailDefault);
    }
    await flush();
  }
  if (!summary) throw new Error('the API server closed the connection before the search had finished');
  if (summary.failedNodes > 0) process.exitCode = INCOMPLETE;
}

function noteOn({ lines, isTruncated }: SearchSummary, options: LogsOptions, isTailDefault: boolean): void {
  const where = options.allNamespaces || options.system ? '' : ' in this namespace';
  if (lines === 0 && options.tail !== '0') warn(`No matching lines${where}.`);
  else if (isTruncated && (isTailDefault || lines < Number(options.tail)))
    warn(`Showing the newest ${lines} lines. Use --tail all, or narrow the search with --since, --until or --grep.`);
}

async function purge(client: ClusterClient, selector: Parameters, options: LogsOptions): Promise<void> {
  if (options.events && !options.allNamespaces)
    throw new Error('archived Events can be purged only all at once: add -A');
  const given = Object.entries(selector).filter(([name, value]) => value !== undefined && name !== 'timeoutSeconds');
  const what = given.map(([name, value]) => `${name} ${[value].flat().join()}`).join(', ') || 'all namespaces';
  if (!options.yes && !isInteractive()) throw new Error('--purge deletes logs for good: add --yes to confirm');
  if (!options.yes && !(await confirm(`Delete the archived logs of ${what}?`, false))) return;
  const query = { ...selector, allNamespaces: options.allNamespaces ? 'true' : undefined };
  const result = await client.json<PurgeResult>('DELETE', PATH, { query });
  if (result.failures.length > 0) process.exitCode = INCOMPLETE;
  if (options.output === 'json') return void stdout.line(JSON.stringify(result));
  stdout.line(`Purged ${counted(result.lines, 'line')} of ${counted(result.runs, 'log')}.`);
  for (const line of failureLines(result.failures)) warn(line);
  if (result.failures.length > 0) warn('Repeat the command when those nodes are back.');
  if (!options.events && !options.system)
    warn(
      'A pod that still exists keeps its own log for kubectl logs until you delete it. Log sinks keep their copies.',
    );
}
