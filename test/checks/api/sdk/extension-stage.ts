/**
 * Runs extensions in the test's process, with the permissions that `deploy` would give them. The cluster is Troupe with
 * simulated nodes, or kube-apiserver if TROUPE_TEST_KUBERNETES names the directories of its programs.
 */
import { rmSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { ExtensionCluster } from '../../../../cli/commands/extension/extension-cluster.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { ApiRequests } from '../../../../client/transport/api-requests.js';
import type { ApiTransport } from '../../../../client/transport/api-transport.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { Namespace } from '../../../../sdk/definitions/built-in-kinds.js';
import type { Extension } from '../../../../sdk/definitions/extension.js';
import type { Kind, Manifest } from '../../../../sdk/definitions/kind.js';
import { accessManifests } from '../../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE } from '../../../../sdk/manifests/names.js';
import { validateExtension } from '../../../../sdk/manifests/validate-extension.js';
import { type RunningExtension, startExtension } from '../../../../sdk/runner/start-extension.js';
import { newDataDirectory, removeTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';
import { until } from '../../../harness/deadlines.js';
import { API_ONLY, LoopbackHost } from '../../../harness/programs/kubernetes/loopback-host.js';

export const kubernetesPrograms = process.env['TROUPE_TEST_KUBERNETES'];

export interface Started extends RunningExtension {
  /** The messages of its warnings and errors. */
  readonly problems: string[];
  /** Its writes except those of the Lease, as `METHOD path`. */
  readonly writes: string[];
}

export class ExtensionStage {
  #starts = 0;

  constructor(
    private readonly t: ExecutionContext,
    readonly cluster: ExtensionCluster,
    readonly kubeconfig: string,
    readonly namespace: string,
  ) {}

  /** Installs or updates the extension, and runs it until the test ends. `intercept` can add faults to its requests. */
  async start(extension: Extension, intercept = (api: ApiTransport) => api): Promise<Started> {
    await this.cluster.apply(accessManifests(validateExtension(extension)));
    const account = `/api/v1/namespaces/${EXTENSION_NAMESPACE}/serviceaccounts/${extension.name}/token`;
    const { status } = await this.cluster.requests.json<KubeObject>('POST', account, { body: { spec: {} } });
    const { url, tls } = await this.cluster.endpoint();
    const requests = new ApiRequests(
      async () => ({ url, tls: { ca: tls.ca }, authorization: `Bearer ${status.token}` }),
      'test',
    );
    const [problems, writes]: [string[], string[]] = [[], []];
    const api: ApiTransport = {
      watch: (...call) => requests.watch(...call),
      json(method, where, call) {
        if (method !== 'GET' && !where.includes('/leases/')) writes.push(`${method} ${where.split('?')[0]}`);
        return requests.json(method, where, call);
      },
    };
    const warn = (fields: Record<string, unknown>, message: string) =>
      void problems.push(`${message}: ${(fields['error'] as Error | undefined)?.message ?? String(fields['cause'])}`);
    const logger = { debug() {}, info() {}, warn, error: warn };
    const [clock, turn, identity] = [new SystemClock(), new SystemTurn(), `${this.namespace}-${++this.#starts}`];
    const running = startExtension(extension, {
      api: intercept(api),
      clock,
      turn,
      logger,
      identity,
      external: extension.external?.(),
    });
    this.t.teardown(async () => {
      await running.stop();
      if (!this.t.passed) this.t.log(problems.slice(0, 10));
    });
    return Object.assign(running, { problems, writes });
  }

  create(kind: Kind, manifest: Manifest): Promise<KubeObject> {
    const namespace = kind.namespaced ? this.namespace : undefined;
    return this.cluster.objects.create(kind, { ...manifest, metadata: { namespace, ...manifest.metadata } });
  }

  get(kind: Kind, name: string): Promise<KubeObject | undefined> {
    return this.cluster.objects.get(kind, this.#keyOf(kind, name));
  }

  patch(kind: Kind, name: string, patch: object): Promise<KubeObject> {
    return this.cluster.objects.patch(kind, this.#keyOf(kind, name), patch);
  }

  delete(kind: Kind, name: string): Promise<void> {
    return this.cluster.objects.delete(kind, this.#keyOf(kind, name));
  }

  /** Waits until the object exists and satisfies the condition. */
  async until(kind: Kind, name: string, condition: (object: KubeObject) => unknown = () => true): Promise<KubeObject> {
    return (await until(
      () => this.get(kind, name),
      (object) => Boolean(object && condition(object)),
    ))!;
  }

  async untilGone(kind: Kind, name: string): Promise<void> {
    await until(
      () => this.get(kind, name),
      (object) => object === undefined,
    );
  }

  #keyOf(kind: Kind, name: string): string {
    return kind.namespaced && !name.includes('/') ? `${this.namespace}/${name}` : name;
  }
}

/** The tests of a file share one cluster. Each has its own namespace. */
export function onExtensionStage() {
  const data = newDataDirectory();
  const kubeconfig = path.join(data, 'admin.kubeconfig');
  let stop: (() => Promise<void>) | undefined;
  let count = 0;
  test.before(async () => {
    if (kubernetesPrograms) {
      const kubernetes = await LoopbackHost.start(kubernetesPrograms, data, API_ONLY);
      stop = () => kubernetes.stop();
    } else {
      const troupe = await startTroupe(undefined, { data, nodes: 3 });
      stop = () => removeTroupe(troupe);
    }
  });
  test.after.always(async () => {
    await stop?.();
    rmSync(data, { recursive: true, force: true });
  });
  return (title: string, body: (t: ExecutionContext, stage: ExtensionStage) => Promise<void>) =>
    test.serial(title, async (t) => {
      const stage = new ExtensionStage(t, await ExtensionCluster.open({ kubeconfig }), kubeconfig, `test-${++count}`);
      await stage.create(Namespace, Namespace.of(stage.namespace, {}));
      await body(t, stage);
    });
}
