/** Starts one part of a distributed cluster, as a child process or in the Docker Engine. */
import { distributedPath } from '../../server/distributed/layout.js';
import type { PartEvents } from '../../server/distributed/part-events.js';
import { ProcessLauncher } from '../supervisor/launcher.js';
import type { RunningProcess } from '../supervisor/supervisor.js';
import { LOOPBACK } from './choose-ports.js';
import type { NodeSet } from './node-set.js';
import { BUS_KEY_FILE, CERTIFICATE_FILE, type PartSpec } from './part-specs.js';
import type { ClusterPlan } from './plan-cluster.js';
import { ProcessGuard } from './process-guard.js';

/** What NATS and Redis log once they accept connections. */
const SERVER_IS_READY = /Server is ready|Ready to accept connections/;

export class PartStarter {
  readonly #guard = new ProcessGuard();

  constructor(
    private readonly plan: ClusterPlan,
    private readonly clusterId: string,
    private readonly nodes: NodeSet,
  ) {}

  start(spec: PartSpec, events: PartEvents): RunningProcess {
    if (spec.kind === 'nats' || spec.kind === 'redis') return this.#startServer(spec, spec.kind, events);
    return spec.kind === 'node' ? this.#startNode(spec, events) : this.#startTroupe(spec, events);
  }

  writeFiles(spec: PartSpec): void {
    this.#launcher(spec, { onLine: () => {}, onReady: () => {} }).writeFiles(spec);
  }

  close(): void {
    this.#guard.close();
  }

  #startServer(spec: PartSpec, server: 'nats' | 'redis', { onLine, onReady }: PartEvents): RunningProcess {
    const { layout, engine, ports } = this.plan;
    const onOutput = (line: string): void => {
      onLine(line);
      if (SERVER_IS_READY.test(line)) onReady();
    };
    const events = { onLine: onOutput, onReady };
    if (layout.servers === 'machine') return this.#startChild(spec, events);
    return engine!.startServer(this.clusterId, { ...spec, port: ports[server] }, events);
  }

  #startNode(spec: PartSpec, events: PartEvents): RunningProcess {
    const { container, busPort } = this.nodes.get(spec.name);
    const own = [
      '--data=.',
      `--bus=tls://${LOOPBACK}:${busPort}`,
      `--ca-file=${CERTIFICATE_FILE}`,
      `--bus-nkey-file=${BUS_KEY_FILE}`,
    ];
    if (!container) return this.#startTroupe({ ...spec, args: [...spec.args, ...own] }, events);
    try {
      this.writeFiles({ ...spec, files: {} }); // The directory of its log.
    } catch {
      // A full disk must not stop the node.
    }
    const [busKey, busCertificate] = [spec.files[BUS_KEY_FILE]!, spec.files[CERTIFICATE_FILE]!];
    return container.startAgent({ flags: spec.args, busKey, busCertificate }, events);
  }

  #startTroupe(spec: PartSpec, events: PartEvents): RunningProcess {
    const args = [...process.execArgv, process.argv[1]!, spec.command, ...spec.args];
    return this.#startChild({ ...spec, command: process.execPath, args }, events);
  }

  #startChild(spec: PartSpec, events: PartEvents): RunningProcess {
    const running = this.#launcher(spec, events).start(spec);
    if (running.pid !== undefined) this.#guard.guard(running.pid, running.exited);
    return running;
  }

  #launcher({ name }: PartSpec, { onLine, onReady }: PartEvents): ProcessLauncher {
    const log = (line: string): void => onLine(line.slice(`${name}: `.length));
    return new ProcessLauncher(distributedPath(this.plan.dataDirectory), log, onReady);
  }
}
