/**
 * Measures how long kube-proxy takes to load the rules of 10,000 Services with three endpoints each, and to change one.
 * Runs in its own network namespace (`unshare --net`) as `beside-kube-proxy PROGRAM`, against a Troupe server with a
 * simulated node. Prints one line of JSON (`KubeProxyTimes`).
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { TroupeServer } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { post, put } from '../load/request.js';
import { aService, endpointSliceOf, SERVICES } from './shop-services.js';

export interface KubeProxyTimes {
  /** Time from kube-proxy's start until all rules are applied. */
  readonly loadMs: number;
  readonly changesMs: readonly number[];
}

const CHANGES = Number(process.env['BENCH_ROUNDS'] ?? 5);
const IN_FLIGHT = 64;
/** kube-proxy syncs its rules at most once per second. */
const CALM_MS = 2_000;
const GIVE_UP_MS = 600_000;
const services = '/api/v1/namespaces/default/services';
const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

const service = (i: number) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: `web-${i}` },
  spec: { ports: aService(i).ports.map(({ protocol, port }) => ({ protocol, port })) },
});
const slice = (i: number, count: number) => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: `web-${i}`, labels: { 'kubernetes.io/service-name': `web-${i}` } },
  addressType: 'IPv4',
  ports: [{ name: '', protocol: 'TCP', port: 8_080 }],
  endpoints: endpointSliceOf(i, count).ends.map(({ addresses }) => ({ addresses, conditions: { ready: true } })),
});

/** Detects a completed sync from kube-proxy's log, because querying the kernel takes seconds with this many rules. */
class KubeProxy {
  readonly #process: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  constructor(program: string, kubeconfig: string) {
    const node = ['--proxy-mode', 'nftables', '--hostname-override', 'node-1', '--conntrack-max-per-core', '0'];
    const flags = ['--kubeconfig', kubeconfig, ...node, '--iptables-sync-period', '1h', '-v', '2'];
    // On the PATH that npm sets, `nft` is an unrelated JavaScript tool.
    const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
    const proxy = spawn(program, flags, { env, stdio: ['ignore', 'ignore', 'pipe'], timeout: GIVE_UP_MS });
    process.once('exit', () => proxy.kill('SIGKILL'));
    this.#process = proxy;
    this.#lines = createInterface(proxy.stderr)[Symbol.asyncIterator]();
  }

  /** Returns the time until the next completed sync with at least `ends` endpoints. */
  async msUntil(ends: number): Promise<number> {
    const startedAt = performance.now();
    await this.#untilSaid((line) => Number(/"IPv4" numServices=\d+ numEndpoints=(\d+)/.exec(line)?.[1]) >= ends);
    await this.#untilSaid((line) => line.includes('"SyncProxyRules complete" ipFamily="IPv4"'));
    return performance.now() - startedAt;
  }

  end(): void {
    this.#process.kill('SIGKILL');
  }

  async #untilSaid(isMeant: (line: string) => boolean): Promise<void> {
    for (let last = ''; ;) {
      const { done, value } = await this.#lines.next();
      if (done) throw new Error(`kube-proxy exited before it loaded the rules: ${last}`);
      if (value.includes('sync failed')) throw new Error(`kube-proxy: ${value}`);
      if (isMeant(value)) return;
      last = value;
    }
  }
}

execFileSync('ip', ['link', 'set', 'lo', 'up']);
const troupe = await TroupeServer.start();
const connection = await H2Connection.open(troupe.target);
let next = 0;
const fill = async () => {
  for (let i = next++; i < SERVICES; i = next++) {
    await post(connection, services, service(i));
    await post(connection, slices, slice(i, 3));
  }
};
await Promise.all(Array.from({ length: IN_FLIGHT }, fill));

const proxy = new KubeProxy(process.argv[2]!, troupe.kubeconfig);
const loadMs = await proxy.msUntil(3 * SERVICES);
const changesMs: number[] = [];
for (let i = 0; i < CHANGES; i++) {
  await pause(CALM_MS);
  const changed = proxy.msUntil(0);
  await put(connection, `${slices}/web-${i}`, slice(i, 2));
  changesMs.push(await changed);
}
proxy.end();
connection.close();
await troupe.stop();
process.stdout.write(`${JSON.stringify({ loadMs, changesMs } satisfies KubeProxyTimes)}\n`);
process.exit();
