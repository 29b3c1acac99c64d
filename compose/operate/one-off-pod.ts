/** A pod that lives for one command. */
import { ignoring } from '../../client/server-error.js';
import { waitFor } from '../../client/wait-for.js';
import { isFederated } from '../../schemas/federation/federated-namespace.js';
import type { Event, KubeObject, Pod } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { WAITING_FOR_ATTACH } from '../../schemas/stacks/one-off.js';
import type { Manifest } from '../convert/conversion.js';
import { describeExit, podState } from '../deploy/pod-state.js';
import { lacksServiceAccount, type StackApi } from '../deploy/stack-api.js';
import { WatchedObjects } from '../deploy/watched-objects.js';

const TICK_MS = 250;
/** A new namespace gets its service account in a moment. */
const ACCOUNT_MS_MAX = 25_000;

/**
 * Throws in a federated namespace. The pod would run in one member, but its Events stay there, and it cannot own the
 * hub's Secrets and policies.
 */
export async function refuseFederatedRun(api: StackApi, service: string): Promise<void> {
  const namespace = await api.find('Namespace', api.namespace!).catch(ignoring(403));
  if (!isFederated(namespace?.metadata)) return;
  throw new Error(
    `cannot run a one-off container in the federated namespace ${api.namespace}, whose pods run in members: use \`stack exec ${service} COMMAND\`, or deploy the command as a service`,
  );
}

export class OneOffPod implements Disposable {
  readonly #watched: WatchedObjects;
  readonly #created: KubeObject[] = [];
  readonly #firstSeenMs = new Map<string, number>();
  readonly name: string;
  readonly path: string;

  constructor(
    private readonly api: StackApi,
    private readonly manifest: Manifest,
  ) {
    this.#watched = new WatchedObjects(api);
    this.name = manifest.metadata.name;
    this.path = api.pathOf('Pod', this.name);
  }

  /** `companions` are deleted with the pod. */
  async create(companions: readonly Manifest[] = []): Promise<void> {
    for (const object of companions) this.#created.push(await this.api.apply(object));
    const pod = await this.#apply();
    const { name, uid } = pod.metadata;
    const owned = { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid }] } };
    const patches = this.#created.map((object) => this.api.patch(object, owned));
    this.#created.unshift(pod);
    await Promise.all([
      ...patches,
      this.#watched.watch('Pod', { fieldSelector: `metadata.name=${name}` }),
      this.#watched.watch('Event', { fieldSelector: `involvedObject.uid=${uid}` }),
    ]);
  }

  /** `held` means that the node starts the container once a client has attached. Throws if it cannot start. */
  async untilStarted(timeoutMs: number): Promise<'held' | 'started'> {
    for (; ; await this.#watched.changed(TICK_MS)) {
      const [pod, events] = [this.#pod(), this.#watched.list<Event>('Event')];
      const { running, terminated } = pod.status?.containerStatuses?.[0]?.state ?? {};
      if (running ?? terminated) return 'started';
      if (events.some(({ reason }) => reason === WAITING_FOR_ATTACH)) return 'held';
      const known = { service: {}, inheritedCheck: () => undefined, earlierRestarts: undefined, isMakingRoom: false };
      const { phase, detail } = podState(pod, { ...known, events, ageMs: (key) => this.#ageMs(key) });
      if (phase === 'failed' || this.#ageMs('start') > timeoutMs)
        throw new Error(`pod ${this.name} did not start: ${detail}`);
    }
  }

  /** Waits for the container to exit. Throws if it could not run, or the pod is deleted. */
  async exitCode(): Promise<number> {
    for (; ; await this.#watched.changed(TICK_MS)) {
      const { phase, message = phase, containerStatuses } = this.#pod().status ?? {};
      const ended = containerStatuses?.[0]?.state?.terminated;
      if (ended && /StartError|ContainerCannotRun/.test(ended.reason ?? ''))
        throw new Error(`pod ${this.name} ${describeExit(ended)}`);
      if (ended) return ended.exitCode;
      if (isTerminalPhase(phase)) throw new Error(`pod ${this.name} failed: ${message}`);
    }
  }

  /** Returns once the container has stopped. The pod goes first, because a companion may confine it. */
  async remove(timeoutMs: number): Promise<void> {
    for (const object of this.#created) await this.#watched.delete([object], performance.now() + timeoutMs);
  }

  [Symbol.dispose](): void {
    this.#watched[Symbol.dispose]();
  }

  #apply(): Promise<KubeObject> {
    const wait = { deadlineMs: ACCOUNT_MS_MAX, intervalMs: TICK_MS, tolerates: lacksServiceAccount };
    return waitFor(wait, () => this.api.apply(this.manifest));
  }

  #pod(): Pod {
    const [pod] = this.#watched.list<Pod>('Pod');
    if (!pod) throw new Error(`pod ${this.name} was deleted`);
    return pod;
  }

  #ageMs(key: string): number {
    if (!this.#firstSeenMs.has(key)) this.#firstSeenMs.set(key, performance.now());
    return performance.now() - this.#firstSeenMs.get(key)!;
  }
}
