/**
 * Shares one running Troupe between the tests of a file. Each test gets its own namespace, which is deleted afterwards.
 */
import test, { type ExecutionContext } from 'ava';
import { ensureTestImage, findDocker } from './images.js';
import { findKubectl } from '../programs/kubectl.js';
import type { KubectlSession } from './kubectl-session.js';
import { ClusterProcesses, whyNoCluster } from './cluster-processes.js';
import { rawApi } from './raw-api.js';
import { removeTroupe, startTroupe, type TroupeOptions, type TroupeProcess } from './troupe-process.js';

/** What tests see of a running Troupe. */
export interface RunningTroupe {
  /** For the test's own files. */
  readonly dataDirectory: string;
  readonly kubeconfig: string;
  readonly url: string;
  readonly kubectl: KubectlSession;
  /** Gracefully restarts the process that serves the API, at the same address. */
  restartGateway(): Promise<void>;
}

export interface ClusterTestContext {
  /** Uses the test's namespace. */
  readonly k: KubectlSession;
  readonly namespace: string;
  readonly troupe: RunningTroupe;
}

export type OnCluster = (
  title: string,
  body: (t: ExecutionContext, place: ClusterTestContext) => Promise<void>,
) => void;

/** In the `cluster` setting, NATS, Redis, two hosts, a gateway and an agent are separate processes. */
const isCluster = () => process.env['TROUPE_TEST_SETTING'] === 'cluster';

/** Test files imported by one cluster-*.test.ts share a Troupe if their options are equal. */
const shared = new Map<string, Promise<RunningTroupe>>();
let isEndTold = false;
let count = 0;

/**
 * Starts Troupe before the file's first test and removes it after the last. If a requirement is missing, the tests are
 * skipped with the reason in their titles.
 */
export async function onCluster(options: TroupeOptions = {}): Promise<OnCluster> {
  const why = await findSkipReason(options);
  if (why) return (title, body) => test.skip(`${title} (skipped: ${why})`, body as never);
  const key = JSON.stringify(options);
  const running = () => {
    const troupe = shared.get(key) ?? startShared(options);
    shared.set(key, troupe);
    return troupe;
  };
  if (!isEndTold) test.after.always(stopAll);
  isEndTold = true;
  test.before(async () => {
    await running();
  });
  return (title, body) => {
    const namespace = `test-${++count}`;
    test.serial(title, async (t) => {
      const troupe = await running();
      await createNamespace(troupe, namespace);
      const k = troupe.kubectl.in(namespace);
      try {
        await body(t, { k, namespace, troupe });
      } catch (error) {
        // A wait that times out does not say why.
        t.log((await k.run('get pods,events -o wide')).stdout);
        throw error;
      } finally {
        await deleteNamespace(troupe, namespace);
      }
    });
  };
}

async function createNamespace({ kubeconfig }: RunningTroupe, name: string): Promise<void> {
  const { status, body } = await rawApi(kubeconfig)(
    'POST',
    '/api/v1/namespaces',
    JSON.stringify({ metadata: { name } }),
  );
  if (status !== 201) throw new Error(`cannot create namespace ${name}: ${status} ${body.message}`);
}

/** The test may have deleted it already. */
async function deleteNamespace({ kubeconfig }: RunningTroupe, name: string): Promise<void> {
  const { status, body } = await rawApi(kubeconfig)('DELETE', `/api/v1/namespaces/${name}`);
  if (status >= 300 && status !== 404) throw new Error(`cannot delete namespace ${name}: ${status} ${body.message}`);
}

async function startShared(options: TroupeOptions): Promise<RunningTroupe> {
  return isCluster() ? ClusterProcesses.start(options) : startTroupe(undefined, options);
}

async function stopAll(): Promise<void> {
  for (const starting of shared.values()) {
    const troupe = await starting.catch(() => undefined);
    if (troupe instanceof ClusterProcesses) await troupe.stop();
    else if (troupe) await removeTroupe(troupe as TroupeProcess);
  }
}

/** Returns the reason to skip a test if a requirement of such a cluster is missing. */
export async function findSkipReason({ runtime }: TroupeOptions): Promise<string | undefined> {
  const kubectl = findKubectl();
  if (kubectl.binary === undefined) return kubectl.why;
  const noCluster = isCluster() ? whyNoCluster() : undefined;
  if (noCluster || runtime !== 'docker') return noCluster;
  const found = await findDocker();
  if (!found.docker) return found.why;
  await ensureTestImage(found.docker);
  return undefined;
}
