/**
 * Minimal kubelets for any number of nodes: they write one status for each bound pod and do the final delete of
 * terminating pods. They send no heartbeats or Events.
 */
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { H2Connection } from '../load/h2-connection.js';
import { watchLines } from '../load/lasting-watch.js';
import { ObjectCounter } from '../load/object-counter.js';
import { patch, post, remove } from '../load/request.js';
import { firstPod, nodeOf, type SeenPod, statusOf } from './stand-in-objects.js';

export interface KubeletsRun {
  readonly target: Target;
  readonly nodes: number;
  /** True if the first node already exists and has a real agent. */
  readonly hasFirst?: boolean;
}

const IN_FLIGHT = 64;
const pods = '/api/v1/namespaces/default/pods';

class Kubelets {
  /** Maps the UID of each handled pod to whether it was terminating at the time. */
  readonly #handled = new Map<string, boolean>();
  readonly #waiting: (() => Promise<unknown>)[] = [];
  #inFlight = 0;

  constructor(private readonly patches: H2Connection) {}

  watch(hasFirst: boolean): void {
    const bound = `${pods}?fieldSelector=spec.nodeName!%3D${hasFirst ? ',spec.nodeName!%3Dnode-1' : ''}`;
    watchLines(this.patches, bound, (line) => this.#event(JSON.parse(line.toString())));
  }

  #event({ type, object }: { readonly type: string; readonly object: SeenPod }): void {
    if (type !== 'ADDED' && type !== 'MODIFIED') return;
    const { name, uid, deletionTimestamp } = object.metadata;
    const isGoing = deletionTimestamp !== undefined;
    if (this.#handled.get(uid) === isGoing) return;
    this.#handled.set(uid, isGoing);
    this.#waiting.push(() =>
      isGoing
        ? remove(this.patches, `${pods}/${name}?gracePeriodSeconds=0`)
        : patch(this.patches, `${pods}/${name}/status`, { status: statusOf(object) }),
    );
    if (this.#inFlight < IN_FLIGHT) void this.#work();
  }

  /** A failed request crashes the process, unless the pod has already been deleted. */
  async #work(): Promise<void> {
    this.#inFlight++;
    for (let request = this.#waiting.shift(); request; request = this.#waiting.shift())
      await request().catch((error: Error) => {
        if (!error.message.includes('"NotFound"')) throw error;
      });
    this.#inFlight--;
  }
}

/** Resolves once a pod is running on the last node. The kubelets keep running until the process exits. */
async function begin({ target, nodes, hasFirst = false }: KubeletsRun): Promise<void> {
  const connection = await H2Connection.open(target);
  let next = hasFirst ? 1 : 0;
  const register = async () => {
    while (next < nodes) await post(connection, '/api/v1/nodes', nodeOf(++next));
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, register));
  new Kubelets(await H2Connection.open(target, 'application/merge-patch+json')).watch(hasFirst);
  const running = new ObjectCounter(connection, pods, ['"phase":"Running"']);
  await post(connection, pods, firstPod(nodes));
  await running.until(1);
  connection.close();
}

answerParent(begin);
