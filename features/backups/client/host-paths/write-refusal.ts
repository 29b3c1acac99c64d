/** Checks that a namespace may write to a host path, before a restore does that for it. */
import { nodesView } from '../../../../actors/controllers/node-view.js';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { findObject } from '../../../../client/find-object.js';
import { findAccessRefusal, isAdmittedWriter } from '../../host-path-admission.js';
import { recordNameOf } from '../../../../schemas/backups/host-paths.js';
import { effectivePodSpecOf, isTopWorkload, outsideMountsOf } from '../../../../schemas/backups/workload-needs.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { messageInAdvice, nameInAdvice } from '../../../../schemas/text/advice-text.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { listWorkloads } from '../cluster/read-inventory.js';
import { tryPod } from '../cluster/try-pod.js';

export interface HostPathWrite {
  readonly namespace: string;
  readonly path: string;
  /** The node on which its snapshot was taken. Absent if this machine takes that node's place. */
  readonly node?: string | undefined;
  /** The objects that the restore is about to create. */
  readonly drafts?: readonly KubeObject[];
}

function mounts(workload: KubeObject, path: string): boolean {
  const spec = effectivePodSpecOf(workload);
  return spec !== undefined && outsideMountsOf(spec).some(({ kind, name }) => kind === 'HostPath' && name === path);
}

/** Stands in for the workload of a path that none mounts any more. */
function plainPodOf({ namespace, path }: HostPathWrite): KubeObject {
  const container = { name: 'probe', image: 'probe', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name: 'probe', uid: 'unused', resourceVersion: '', creationTimestamp: '' },
    spec: { containers: [container], volumes: [{ name: 'data', hostPath: { path } }] },
  };
}

function messageOfRefusal(error: unknown): string {
  if (!(error instanceof ServerError)) throw error;
  return error.status.message ?? error.message;
}

/** Returns the cause and the way on, as a clause. A snapshot proves nothing: release 0.3.0 could be made to take any. */
export async function findWriteRefusal(client: ClusterClient, write: HostPathWrite): Promise<string | undefined> {
  const { namespace, path, node: name, drafts = [] } = write;
  if (!(await findObject(client, `/api/v1/namespaces/${namespace}`)))
    return `namespace ${namespace} does not exist, so admission cannot check that its pods may write there: restore or create it first`;
  const existing = await listWorkloads(client, namespace);
  const isHere = ({ spec }: KubeObject): boolean => name === undefined || spec.nodeName === name;
  if (existing.some((one) => isAdmittedWriter(one, path) && isHere(one))) return undefined;
  const stored = name === undefined ? undefined : await findObject<KubeObject>(client, `/api/v1/nodes/${name}`);
  const access = { path, isWrite: true, node: stored && nodesView.project(stored, name!) };
  const dryRun = (pod: KubeObject) => tryPod(client, namespace, pod).catch(messageOfRefusal);
  const users = [...drafts, ...existing.filter(isTopWorkload)].filter((one) => mounts(one, path));
  let refusal: string | undefined;
  for (const workload of users.length > 0 ? users : [plainPodOf(write)]) {
    refusal = await findAccessRefusal(workload, access, dryRun);
    if (refusal === undefined) return undefined;
  }
  const dump = followUpLine('backup', ['dump', `${namespace}/${recordNameOf(path)}`]);
  return `no pod of namespace ${namespace} may write there (${messageInAdvice(refusal!)}). If you trust its snapshot, \`${dump}\` prints it`;
}

export const describeRefused = (path: string, refusal: string, command: string): string =>
  `${nameInAdvice(path)} is not restored, because ${refusal}. Once a pod may write there, run ${command}.`;
