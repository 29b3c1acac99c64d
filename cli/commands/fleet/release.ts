/** `troupe machines release`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import { withClient } from '../../../client/with-client.js';
import { isOutOfService, RELEASE_TAINT } from '../../../schemas/kinds/core/node-failure.js';
import { keyOfObject, type Node, type Pod } from '../../../schemas/meta/object.js';
import { tolerates } from '../../../schemas/meta/tolerations.js';
import { hasFinished } from '../../../schemas/workloads/drain-rules.js';
import { summarizeNames } from '../../../schemas/findings/finding.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { listItems } from '../../../features/backups/client/cluster/list-items.js';
import { describeRefusal, findSignOfLife } from './release-refusal.js';

const POLL_MS = 500;
/** Longer than two sweeps of the pod garbage collector. */
const WAIT_MS = 60_000;
const RISK = 'If it still runs, two pods may write to one volume and corrupt it';

export async function releaseMachine(
  name: string,
  options: ConnectOptions & { readonly poweredOff?: boolean; readonly overrule?: readonly string[] },
): Promise<void> {
  const { overrule = [] } = options;
  await withClient(options, async (client) => {
    await readLostNode(client, name, overrule);
    if (!options.poweredOff && !isInteractive())
      throw new Error(`make sure that ${name} is switched off, and confirm that with --powered-off. ${RISK}`);
    if (!options.poweredOff && !(await confirm(`Is ${name} switched off? ${RISK}.`, false)))
      return stdout.line('Nothing was changed.');
    const pods = await listPods(client, name);
    // The machine may have returned while the question was open.
    await taint(client, await readLostNode(client, name, overrule));
    await reportRelease(client, name, pods);
  });
}

/** Throws one line if a named node does not exist, or if the lost one is known to be on. */
async function readLostNode(client: ClusterClient, name: string, overruled: readonly string[]): Promise<Node> {
  const nodes = await listItems<Node>(client, '/api/v1/nodes');
  const node = nodes.find(({ metadata }) => metadata.name === name);
  if (!node) throw new Error(`node ${name} does not exist: \`kubectl get nodes\` lists the nodes`);
  const unknown = overruled.find((other) => !nodes.some(({ metadata }) => metadata.name === other));
  if (unknown !== undefined)
    throw new Error(`--overrule ${unknown}: there is no such node; \`kubectl get nodes\` lists them`);
  const sign = findSignOfLife(node, nodes, overruled);
  if (sign) throw new Error(describeRefusal(name, sign));
  return node;
}

async function listPods(client: ClusterClient, node: string): Promise<Pod[]> {
  const { items } = await client.get<{ items: Pod[] | null }>('/api/v1/pods', {
    fieldSelector: `spec.nodeName=${node}`,
  });
  return (items ?? []).filter((pod) => !hasFinished(pod));
}

/** Fails with a conflict if the node has changed since it was read. */
async function taint(client: ClusterClient, node: Node): Promise<void> {
  const taints = node.spec?.taints ?? [];
  if (taints.some((each) => isOutOfService(each) && each.effect === RELEASE_TAINT.effect)) return;
  const body = { ...node, apiVersion: 'v1', kind: 'Node', spec: { ...node.spec, taints: [...taints, RELEASE_TAINT] } };
  await client.json('PUT', `/api/v1/nodes/${node.metadata.name}`, { body });
}

const staysWhenReleased = ({ metadata, spec }: Pod): boolean =>
  !metadata.deletionTimestamp && (spec.tolerations ?? []).some((each) => tolerates(each, RELEASE_TAINT));

async function reportRelease(client: ClusterClient, node: string, pods: readonly Pod[]): Promise<void> {
  const staying = pods.filter(staysWhenReleased);
  const leaving = new Set(pods.filter((pod) => !staysWhenReleased(pod)).map(({ metadata }) => metadata.uid));
  stderr.line(`Releasing the pods of ${node}...`);
  for (const startMs = performance.now(); ; await sleep(POLL_MS)) {
    const left = (await listPods(client, node)).filter(({ metadata }) => leaving.has(metadata.uid));
    if (left.length === 0) break;
    if (performance.now() - startMs > WAIT_MS)
      throw new Error(
        `timed out waiting for the deletion of ${summarizeNames(left.map(keyOfObject))}: the cluster keeps trying; see \`${followUpLine('problems', [])}\``,
      );
  }
  stdout.line(`Released ${leaving.size} pod${leaving.size === 1 ? '' : 's'} of ${node}, and its CSI volumes.`);
  if (staying.length > 0)
    stdout.line(
      `These stay, because they tolerate the out-of-service taint: ${summarizeNames(staying.map(keyOfObject))}.`,
    );
  stdout.line(
    `Built-in volumes stay on the machine; \`${followUpLine('problems', [])}\` lists the pods that need them.`,
  );
}
