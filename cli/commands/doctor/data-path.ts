/** Runs the data path test on the cluster's nodes, through the API or on this machine. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import {
  DATA_PATH_CONDITION,
  type DataPathReport,
  describeFailures,
  describeSuccess,
  PLUGIN_NOT_TESTED,
} from '../../../networking/services/data-path.js';
import type { NetworkStatus } from '../../../networking/services/network-status.js';
import { NETWORK_CONDITION, takenPortsOf } from '../../../networking/services/node-network-condition.js';
import { hasExternalNetwork } from '../../../schemas/addresses/pod-ranges.js';
import { bad, type Finding, ok, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import type { Node } from '../../../schemas/meta/object.js';
import { requestDataPathReport } from '../../../server/node/data-path-file.js';
import { commandLine } from '../../../server/process/command-line.js';
import { readerOf } from '../../../client/trace-reader.js';

const ABOUT = 'data path';
/** All are tested at once, so the command takes no longer than one node's deadline. */
const NODES_MAX = 100;
/** No namespace has this name, so the node reports none of its Services. */
const TEST_QUERY = { test: 'true', namespace: '-' };
const GRANT = 'ask for the permissions in docs/security/access.md#permissions-for-diagnostics';
const NOT_ROUTED = 'Service addresses are not routed, so there is nothing to test';

type Client = Pick<ClusterClient, 'get' | 'list'>;

const statusOf = ({ status }: Node, wanted: string) => status?.conditions?.find(({ type }) => type === wanted)?.status;
const isForbidden = (error: unknown): boolean => error instanceof ServerError && error.status.code === 403;

/** Nodes with the same result share a finding. Simulated nodes have none. Throws if `only` names no node. */
export async function dataPathFindings(client: Client, only?: string): Promise<Finding[]> {
  const all = await listNodes(client, only).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
  });
  if (!all) return [warn(ABOUT, 'not tested, because you may not read nodes', GRANT)];
  const hasFailed = (node: Node) => Number(statusOf(node, DATA_PATH_CONDITION) === 'False');
  const real = all.filter((node) => statusOf(node, NETWORK_CONDITION) !== undefined || hasExternalNetwork(node));
  const nodes = real.toSorted((a, b) => hasFailed(b) - hasFailed(a)).slice(0, NODES_MAX);
  const results = await Promise.all(
    nodes.map(async (node) => (await testNode(client, node)).map((finding) => ({ finding, name: node.metadata.name }))),
  );
  const groups = Map.groupBy(results.flat(), ({ finding }) => JSON.stringify(finding));
  const findings = [...groups.values()].map((group) =>
    onNodes(group[0]!.finding, summarizeNames(group.map(({ name }) => name))),
  );
  const more = commandLine('doctor', ['--node', 'NAME']);
  const omitted = real.length - nodes.length;
  return omitted > 0 ? [...findings, warn(ABOUT, `${omitted} more nodes were not tested`, more)] : findings;
}

/** For a worker, which has no credentials for the API. */
export async function localDataPathFindings(dataDirectory: string, node: string): Promise<Finding[]> {
  const report = await requestDataPathReport(dataDirectory);
  const untested = 'not tested, because the agent is not running or does not route Services';
  const findings = report ? judgeReport(report) : [warn(ABOUT, untested, `see \`${commandLine('status')}\``)];
  return findings.map((finding) => onNodes(finding, node));
}

const onNodes = (finding: Finding, names: string): Finding => ({ ...finding, says: `on ${names}, ${finding.says}` });

async function listNodes(client: Client, only: string | undefined): Promise<readonly Node[]> {
  if (only !== undefined) return [await client.get<Node>(`/api/v1/nodes/${encodeURIComponent(only)}`)];
  return client.list<Node>('/api/v1/nodes');
}

async function testNode(client: Client, node: Node): Promise<Finding[]> {
  const untested = (why: string, fix: string) => [warn(ABOUT, `not tested, because ${why}`, fix)];
  const seeProblems = `see \`${commandLine('problems')}\``;
  if (statusOf(node, 'Ready') !== 'True') return untested('the node is not ready', seeProblems);
  if (hasExternalNetwork(node)) return [judgeExternalNode(node)];
  if (!takenPortsOf(node)) return [warn(ABOUT, NOT_ROUTED, "the node's startup output names the cause")];
  try {
    const where = `/api/v1/nodes/${encodeURIComponent(node.metadata.name)}/network`;
    const { dataPath } = await readerOf(client).get<NetworkStatus>(where, TEST_QUERY);
    if (dataPath) return judgeReport(dataPath);
    return untested('the agent or the API server is of a version without this test', commandLine('upgrade'));
  } catch (error) {
    if (isForbidden(error)) return untested('you may not get nodes/network', GRANT);
    return untested(`the request failed: ${(error as Error).message}`, seeProblems);
  }
}

const notTestable = ok(ABOUT, `not tested, because ${PLUGIN_NOT_TESTED}`);

/** Such a node runs no test, and keeps its condition current. */
function judgeExternalNode({ status }: Node): Finding {
  const condition = status?.conditions?.find(({ type }) => type === DATA_PATH_CONDITION);
  const [text = '', fix = ''] = condition?.message?.split('. Fix: ') ?? [];
  return condition?.status === 'False' ? bad(ABOUT, text, fix) : notTestable;
}

function judgeReport(report: DataPathReport): Finding[] {
  if (report.skipped === PLUGIN_NOT_TESTED && !report.obstacles) return [notTestable];
  if (report.skipped !== undefined && !report.obstacles)
    return [warn(ABOUT, `not tested, because ${report.skipped}`, 'remove that cause, and run this again')];
  const failures = describeFailures(report).map(({ text, fix }) => bad(ABOUT, text, fix));
  const notice = report.notice === undefined ? '' : `. ${report.notice}`;
  return failures.length > 0 ? failures : [ok(ABOUT, describeSuccess(report) + notice)];
}
