/** One run of a scenario: a new cluster, the proxy and the operator. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient, ServerError } from '../../../client/cluster-client.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { nameOf, Story } from '../../../simulator/extension/findings/story.js';
import { ApiProxy } from '../../test-cluster/proxy/api-proxy.js';
import { Watchdog } from '../../test-cluster/watchdog.js';
import type { Scenario } from '../scenario/scenario.js';
import { ClusterMirror, releaseOf } from './cluster-mirror.js';
import { operatorEnvironment } from './operator-environment.js';
import { type Exit, OperatorProcess } from './operator-process.js';
import { Stalls, TICK_MS } from './stalls.js';
import { startTrialCluster } from './trial-cluster.js';
import { applyObjects, deleteObjects } from './user-actions.js';
import { WriteRecorder } from './write-recorder.js';

const POLL_MS = 100;
/** The operator has started once it has opened no further watch for this long. */
const WATCHES_OPENED_MS = 500;
/** One that opens none for this long after its first request may poll. */
const WITHOUT_WATCH_MS = 10_000;
/** In development mode, controller-runtime logs its own stack with every error. */
const LIBRARY_FRAME = /^\s*\S*(sigs\.k8s\.io\/controller-runtime|k8s\.io\/apimachinery)\S*( \+0x\w+)?$/;
const USED_KINDS = ['Pod', 'PersistentVolumeClaim', 'Deployment', 'StatefulSet', 'Secret'];
/** kind has its provisioner in the second. */
const SYSTEM_NAMESPACES = ['kube-system', 'local-path-storage'];
const INITIAL_NAMESPACES = [...SYSTEM_NAMESPACES, 'default', 'kube-public', 'kube-node-lease'];

export interface TrialSettings {
  readonly scenario: Scenario;
  readonly command: readonly string[];
  /** The operator's working directory. */
  readonly cwd: string;
  readonly clusterProgram: string | undefined;
  readonly signal: AbortSignal;
}

export class Trial {
  readonly story = new Story(
    {
      get elapsedMs() {
        return performance.now();
      },
      failure: undefined,
    },
    () => {},
  );
  readonly mirror: ClusterMirror;
  readonly recorder: WriteRecorder;
  readonly operator: OperatorProcess;
  /** The times that the operator has ended by itself. */
  readonly exits: Exit[] = [];
  /** What the current step has deleted. */
  deleted: readonly KubeObject[] = [];
  /** When the current step began, or a fault last struck or ended, by `performance.now()`. */
  disturbedMs = 0;
  readonly #stalls = new Stalls();
  #startedMs = 0;
  #connectedMs: number | undefined;
  #readyMs: number | undefined;
  #killed: Promise<void> | undefined;

  private constructor(
    readonly settings: TrialSettings,
    readonly client: ClusterClient,
    readonly proxy: ApiProxy,
    readonly kubeconfigPath: string,
    watchdog: Watchdog,
  ) {
    const { command, cwd, scenario } = settings;
    this.mirror = new ClusterMirror(client);
    this.recorder = new WriteRecorder(client, ({ text }) => this.story.add('operator', text));
    proxy.intercept = (write) => this.recorder.intercept(write);
    const env = operatorEnvironment(scenario.env, proxy.kubeconfigPath, watchdog.directory);
    const onLine = (line: string): void => {
      if (!LIBRARY_FRAME.test(line)) this.story.add('log', line, true);
    };
    this.operator = new OperatorProcess({ command, cwd, env, watchdog, onLine });
  }

  /** Removes all that it has started, however `work` ends. */
  static async run<T>(settings: TrialSettings, work: (trial: Trial) => Promise<T>): Promise<T> {
    const endings: (() => unknown)[] = [];
    try {
      const watchdog = new Watchdog(false);
      endings.push(() => watchdog.cleanUp());
      const cluster = await startTrialCluster(settings.clusterProgram, settings.signal);
      endings.push(() => cluster.stop());
      const client = await ClusterClient.connect(
        { kubeconfig: cluster.kubeconfigPath },
        { isDirect: true, onWarning: undefined },
      );
      endings.push(() => client.close());
      mkdirSync(path.join(watchdog.directory, '.kube'));
      const proxy = await ApiProxy.start(cluster.kubeconfigPath, path.join(watchdog.directory, '.kube', 'config'));
      endings.push(() => proxy.close());
      const trial = new Trial(settings, client, proxy, cluster.kubeconfigPath, watchdog);
      const ticker = setInterval(() => trial.#stalls.tick(performance.now()), TICK_MS);
      endings.push(
        () => clearInterval(ticker),
        () => trial.mirror.stop(),
        () => trial.operator.kill(),
      );
      await trial.mirror.update();
      requireUnused(trial.mirror.objects);
      await applyObjects(trial, settings.scenario.setup).catch(explain('the setup'));
      trial.story.begin();
      return await work(trial);
    } finally {
      for (const end of endings.reverse()) await end();
    }
  }

  /** Returns whether the step has created an object. */
  async beginStep(index: number): Promise<boolean> {
    const { title, action } = this.settings.scenario.steps[index]!;
    const failed = explain(`step ${index} (${title})`);
    this.recorder.step = index;
    this.story.add('user', `step ${index}: ${title}`);
    this.deleted = action.kind === 'delete' ? await deleteObjects(this, action.targets).catch(failed) : [];
    if (action.kind === 'start') await this.#startOperator();
    const hasCreated = action.kind === 'apply' && (await applyObjects(this, action.objects).catch(failed));
    this.disturbedMs = performance.now();
    return hasCreated;
  }

  noteFault(text: string): void {
    this.story.add('FAULT', text);
    this.disturbedMs = performance.now();
  }

  /** The next `wait` starts it again. */
  crashOperator(): void {
    this.#killed = this.operator.kill();
  }

  /** Waits for a moment, and restarts an operator that has ended. Throws if the sweep is interrupted. */
  async wait(): Promise<void> {
    await sleep(POLL_MS, undefined, { signal: this.settings.signal });
    await this.mirror.update();
    const { exit } = this.operator;
    if (exit) this.exits.push(exit);
    if (exit) this.story.add('operator', exit.text);
    if (!exit && !this.#killed) return;
    await this.#killed;
    await this.#releaseLocks();
    this.#killed = undefined;
    await this.#startOperator();
    this.story.add('operator', 'starts again');
  }

  /** How long the proxy has been able to answer since then. */
  runningMsSince(startMs: number): number {
    return this.#stalls.runningMs(startMs, performance.now());
  }

  get hasOperatorConnected(): boolean {
    return (this.proxy.requestedMs ?? 0) > this.#startedMs;
  }

  /** When the operator had started, or undefined if it has not yet. */
  get operatorReadyMs(): number | undefined {
    if (this.#killed || this.operator.exit || !this.hasOperatorConnected) return undefined;
    const [nowMs, openedMs] = [performance.now(), this.proxy.watches.openedMs ?? 0];
    this.#connectedMs ??= nowMs;
    if (openedMs <= this.#startedMs) return ifPast(this.#connectedMs + WITHOUT_WATCH_MS, nowMs);
    this.#readyMs ??= ifPast(openedMs + WATCHES_OPENED_MS, nowMs);
    return this.#readyMs;
  }

  async #startOperator(): Promise<void> {
    this.#connectedMs = undefined;
    this.#readyMs = undefined;
    this.#startedMs = performance.now();
    await this.operator.start();
  }

  /** As if they had expired, so that the successor need not wait. */
  async #releaseLocks(): Promise<void> {
    for (const [where, lock] of this.recorder.locks)
      await this.client
        .json('PATCH', where, { body: releaseOf(lock), contentType: 'application/merge-patch+json' })
        .catch((error: unknown) => {
          if (!(error instanceof ServerError && error.status.code === 404)) throw error;
        });
  }
}

const ifPast = (timeMs: number, nowMs: number): number | undefined => (timeMs <= nowMs ? timeMs : undefined);

/** A scenario overwrites and deletes objects, and a `--cluster-program` may print the wrong kubeconfig. */
function requireUnused(objects: readonly KubeObject[]): void {
  const isOfUser = ({ kind, metadata: { namespace = '', name } }: KubeObject): boolean =>
    kind === 'Namespace'
      ? !INITIAL_NAMESPACES.includes(name)
      : USED_KINDS.includes(kind) && !SYSTEM_NAMESPACES.includes(namespace);
  const found = objects.find(isOfUser);
  if (found)
    throw new Error(`the cluster is not empty: it has ${nameOf(found)}. --cluster-program must start a new one`);
}

/** The API server has refused what the scenario does. */
export class StepError extends Error {}

const explain =
  (what: string) =>
  (error: Error): never => {
    throw new StepError(`${what} failed: ${error.message.replace(/^error: /, '')}`, { cause: error });
  };
