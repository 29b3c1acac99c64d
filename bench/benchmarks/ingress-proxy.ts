/** Measures the cost of a request through the ingress proxy, compared with HAProxy with a minimal configuration. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { openForWriter, PIPE_FILE } from '../../node-agent/ingress-proxy/requests/request-pipe.js';
import { ProxySockets } from '../../node-agent/ingress-proxy/haproxy/proxy-sockets.js';
import { findServer } from '../../test/harness/programs/debian-binary.js';
import { anIngress, aService, routingTableOf } from '../../test/harness/fixtures/ingress-fixtures.js';
import { IngressProxyFixture } from '../../test/harness/cluster/ingress-proxy-fixture.js';
import { freePort } from '../../test/harness/cluster/nats-server.js';
import { intervalOf } from '../../test/harness/ratio-interval.js';
import { pageAt, proxyAt, startBare } from '../ingress-proxy/bare-haproxy.js';
import { requestPages } from '../ingress-proxy/keep-alive-load.js';
import { type ManyHosts, manyHosts } from '../ingress-proxy/many-hosts.js';
import { distributionOf, median } from '../harness/distribution.js';
import { cpuMicros } from '../harness/process-facts.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import { inTurns } from '../harness/turns.js';

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 5);
const CLIENTS = 50;
/** The two proxies alternate in short bursts, so that other load on the machine affects both equally. */
const BURSTS = 10;
const BURST_MS = 400;
const WARM_MS = 500;
const HOST = 'shop.example';
const HOSTS = 5_000;

interface Round {
  readonly perSecond: number;
  readonly cpuMicros: number;
  readonly p99Ms: number;
}

const table = (port: number) =>
  routingTableOf({
    ingresses: {
      'shop/cart': anIngress(`
ingressClassName: troupe
rules: [{ host: ${HOST}, http: { paths: [{ path: /cart, pathType: Prefix, backend: { service: { name: cart, port: { name: http } } } }] } }]`),
    },
    services: { 'shop/cart': aService() },
    ends: [
      {
        service: 'shop/cart',
        family: 'IPv4',
        ports: [{ name: 'http', protocol: 'TCP', port }],
        ends: [{ addresses: ['127.0.0.1'], ready: true }],
      },
    ],
  });

export async function ingressProxy(say: (text: string) => void): Promise<readonly Figure[]> {
  const { binary: program } = findServer('haproxy');
  if (program === undefined) return [{ name: 'Ingress proxy', value: 'skipped', note: 'haproxy is not installed' }];
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-bench-edge-'));
  const [page, bare] = [await freePort(), await freePort()];
  const log = await openForWriter(folder);
  const bareOnes = [
    startBare(program, path.join(folder, 'page.cfg'), pageAt(page), log),
    startBare(program, path.join(folder, 'proxy.cfg'), proxyAt(bare, HOST, page), log),
    readerOf(folder),
  ];
  const awake = setInterval(() => {}, WARM_MS); // The driver's timers do not keep the process alive.
  const stand = await IngressProxyFixture.open(program);
  try {
    await stand.serve(table(page));
    bareOnes.push(readerOf(stand.folder));
    const worker = await workerOf(stand.folder);
    await pause(WARM_MS);
    const [own, others]: [Round[], Round[]] = [[], []];
    for (const [port, pid] of [
      [bare, bareOnes[1]!.pid!],
      [stand.ports.http, worker],
    ] as const)
      await measured(port, pid, WARM_MS);
    for (let round = 1; round <= ROUNDS; round++) {
      say(`round ${round} of ${ROUNDS}`);
      for (let burst = 0; burst < BURSTS; burst++) {
        const turns = [
          async () => others.push(await measured(bare, bareOnes[1]!.pid!, BURST_MS)),
          async () => own.push(await measured(stand.ports.http, worker, BURST_MS)),
        ];
        await inTurns(burst % 2 === 0 ? turns : turns.toReversed());
      }
    }
    say(`${HOSTS} hosts with certificates`);
    return [...figuresOf(own, others), ...hostFigures(await manyHosts(stand, HOSTS, workerOf))];
  } finally {
    for (const one of bareOnes) one.kill();
    closeSync(log);
    await stand.close();
    clearInterval(awake);
    rmSync(folder, { recursive: true });
  }
}

/** Drains the log pipe, as the agent does. */
const readerOf = (folder: string): ChildProcess =>
  spawn('cat', [path.join(folder, PIPE_FILE)], { stdio: ['ignore', 'ignore', 'inherit'] });

async function workerOf(folder: string): Promise<number> {
  const sockets = new ProxySockets(folder);
  try {
    for (;;) {
      // The HAProxy master does not respond for a moment while it reloads.
      const processes = await sockets.request('master.sock', 'show proc').catch(() => '');
      const worker = /^(\d+)\s+worker/m.exec(processes)?.[1];
      if (worker) return Number(worker);
      await pause(WARM_MS);
    }
  } finally {
    sockets.close();
  }
}

async function measured(port: number, pid: number, forMs: number): Promise<Round> {
  const before = cpuMicros(pid);
  const { answers, seconds, latenciesMs } = await requestPages(port, HOST, CLIENTS, forMs);
  return {
    perSecond: answers / seconds,
    cpuMicros: (cpuMicros(pid) - before) / answers,
    p99Ms: distributionOf(latenciesMs).p99,
  };
}

function figuresOf(own: readonly Round[], others: readonly Round[]): Figure[] {
  const medianOf = (rounds: readonly Round[], of: keyof Round) => median(rounds.map((round) => round[of]));
  const interval = (of: keyof Round) => intervalOf(own.map((round, i) => round[of] / others[i]![of]));
  const span = (of: keyof Round) =>
    `95 % interval of the ratio: ${interval(of).low.toFixed(3)} to ${interval(of).high.toFixed(3)}`;
  const micros = (rounds: readonly Round[]) => `${medianOf(rounds, 'cpuMicros').toFixed(1)} µs`;
  return [
    {
      name: `Requests through an Ingress, ${CLIENTS} keep-alive connections`,
      value: perSecond(medianOf(own, 'perSecond')),
      limit: `${perSecond(medianOf(others, 'perSecond'))} (minimal HAProxy configuration)`,
      ratio: interval('perSecond').ratio,
      p99: ms(medianOf(own, 'p99Ms')),
      note: `${span('perSecond')}; baseline p99 ${ms(medianOf(others, 'p99Ms'))}`,
    },
    {
      name: 'HAProxy CPU time per request',
      value: micros(own),
      limit: micros(others),
      ratio: interval('cpuMicros').ratio,
      note: span('cpuMicros'),
    },
  ];
}

const hostFigures = ({ memoryMb, hostMs, serviceMs, podMs, reloadedMs }: ManyHosts): Figure[] => [
  { name: `Time to add a host to ${HOSTS} TLS hosts`, value: ms(hostMs), note: `adding a pod: ${ms(podMs)}` },
  {
    name: `Time to add a Service with ${HOSTS} TLS hosts`,
    value: ms(serviceMs),
    note: `a change that needs a reload: ${ms(reloadedMs)}`,
  },
  { name: `HAProxy memory for ${HOSTS} TLS hosts`, value: `${Math.round(memoryMb)} MB` },
];
