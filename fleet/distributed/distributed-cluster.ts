/** Starts a distributed cluster on this machine, with this process as its supervisor. */
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { lockDirectory } from '../../runtime/snapshots/directory-lock.js';
import { isWildcardHost, joinHostPort } from '../../schemas/addresses/listen-address.js';
import { distributedPath, writeLayout } from '../../server/distributed/layout.js';
import { knownClusterId } from '../../server/node/cluster-id.js';
import { type Cleanups, type ProcessPorts, runCleanups } from '../../server/process/process-ports.js';
import { removeRunFile } from '../../server/process/run-file.js';
import { LOOPBACK } from './choose-ports.js';
import { Credentials } from './credentials.js';
import { Membership } from './membership.js';
import { NodeObjects } from './node-objects.js';
import { NodeSet } from './node-set.js';
import { OutageMarks } from './outage-marks.js';
import { PartFaults } from './part-faults.js';
import { PartSpecs } from './part-specs.js';
import { PartStarter } from './part-starter.js';
import { Parts } from './parts.js';
import type { ClusterPlan } from './plan-cluster.js';
import { writeStatus } from './status-file.js';
import { serveSupervisor } from './supervisor-bus.js';
import { prepareStore } from './prepare-store.js';
import { keepStoreKey } from '../../server/control-plane/keep-store-key.js';
import { readStoreKey, storeKeyFileIn } from '../../server/control-plane/store-key-file.js';
import { gatewayKeyFileOf } from './store-flags.js';

export class DistributedCluster {
  readonly url: string;
  readonly kubeconfigPath: string;
  readonly #cleanups: Cleanups = [];
  #stopping: Promise<void> | undefined;
  #isNew = false;

  constructor(
    private readonly plan: ClusterPlan,
    private readonly ports: ProcessPorts,
  ) {
    this.url = `https://${joinHostPort(isWildcardHost(plan.apiHost) ? LOOPBACK : plan.apiHost, plan.ports.api)}`;
    this.kubeconfigPath = path.join(plan.dataDirectory, 'admin.kubeconfig');
  }

  /** Takes the data directory, and records the parts, so that `troupe down` finds them. Starts nothing. */
  async claim(): Promise<void> {
    const { dataDirectory, layout } = this.plan;
    ensureDirectory(distributedPath(dataDirectory), 0o700);
    const lock = await lockDirectory(distributedPath(dataDirectory));
    this.#cleanups.push(
      () => lock.release(),
      () => removeRunFile(dataDirectory),
    );
    writeLayout(dataDirectory, layout);
    this.#isNew = knownClusterId(dataDirectory) === undefined;
    if (this.#isNew)
      writeFileAtomicSync(path.join(dataDirectory, 'cluster-id'), `${this.ports.random.uuid()}\n`, 0o644);
  }

  /** Returns the nodes that have not become ready. Throws a one-line Error; the caller then calls `stop`. */
  async start(): Promise<readonly string[]> {
    const { dataDirectory, cluster } = this.plan;
    const { membership, faults, startRedis } = this.#assemble();
    const finishUpgrade = await prepareStore({ plan: this.plan, isNew: this.#isNew, startRedis }, this.ports);
    await membership.start();
    this.#keepStoreKey();
    await finishUpgrade();
    const bus = await serveSupervisor({ dataDirectory, cluster, bus: this.#busUrl }, faults, membership, this.ports);
    this.#cleanups.push(() => bus.close());
    return membership.awaitNodes();
  }

  /** Stops all processes. Pods keep running. Idempotent. */
  stop(): Promise<void> {
    return (this.#stopping ??= runCleanups(this.#cleanups));
  }

  /** The gateway runs, so its copy is the right key. */
  #keepStoreKey(): void {
    const { dataDirectory } = this.plan;
    const { secret } = readStoreKey(gatewayKeyFileOf(dataDirectory));
    if (secret) this.#cleanups.push(keepStoreKey(storeKeyFileIn(dataDirectory), secret, this.ports));
  }

  get #busUrl(): string {
    return `tls://${LOOPBACK}:${this.plan.ports.nats}`;
  }

  #assemble(): {
    readonly membership: Membership;
    readonly faults: PartFaults;
    readonly startRedis: () => Promise<void>;
  } {
    const { plan, ports } = this;
    const clusterId = knownClusterId(plan.dataDirectory)!;
    const onChange = (): void => this.#saveStatus(parts, faults, nodes);
    const nodes: NodeSet = new NodeSet(plan, clusterId, ports, onChange);
    const starter = new PartStarter(plan, clusterId, nodes);
    const objects = new NodeObjects(plan.dataDirectory);
    const parts = new Parts({ ...ports, starter, onChange });
    const faults: PartFaults = new PartFaults({
      ...ports,
      parts,
      powerOff: async (node) => nodes.get(node).container?.powerOff(),
      setCuts: (cuts) => nodes.setCuts(cuts),
      readSites: () => objects.readSites(),
      onChange() {
        onChange();
        marks.update();
      },
    });
    const marks = new OutageMarks(faults, objects, ports.clock);
    marks.update(); // An earlier supervisor may have died during a fault.
    const credentials = new Credentials(plan.dataDirectory);
    const specs = new PartSpecs(plan, credentials, credentials.renewCertificate(ports));
    const membership = new Membership({ plan, specs, parts, nodes, faults, objects, clock: ports.clock });
    this.#cleanups.push(
      () => starter.close(),
      () => nodes.close(),
      () => membership.stop(),
      () => faults.stop(),
      () => marks.stop(),
    );
    const startRedis = async (): Promise<void> => {
      await parts.run(specs.of(plan.layout).filter(({ kind }) => kind === 'redis'));
      await parts.untilRunning(['redis']);
    };
    return { membership, faults, startRedis };
  }

  #saveStatus(parts: Parts, { active }: PartFaults, { unavailablePorts }: NodeSet): void {
    const { dataDirectory, cluster } = this.plan;
    const { clock, logger } = this.ports;
    const faults = active.map(({ leftMs, ...fault }) => ({
      ...fault,
      endsAt: new Date(clock.now() + leftMs).toISOString(),
    }));
    try {
      writeStatus(dataDirectory, {
        pid: process.pid,
        cluster,
        bus: this.#busUrl,
        storePort: this.plan.ports.redis,
        parts: parts.reports,
        faults,
        unavailablePorts,
      });
    } catch (error) {
      logger.warn({ error: (error as Error).message }, "failed to save the parts' states");
    }
  }
}
