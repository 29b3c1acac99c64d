/**
 * Compares the node's DNS server with CoreDNS in alternating rounds. Runs in its own network namespace (`unshare
 * --net`) as `dns-speed [COREDNS]`. Prints one line of JSON (`DnsSpeeds`).
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { cpuMs } from '../harness/process-facts.js';
import { addressAt, SERVICES } from './shop-services.js';

/** One for each round. */
interface Speed {
  readonly perSecond: number[];
  /** The server's CPU time per response. */
  readonly microseconds: number[];
}

export interface DnsSpeeds {
  readonly own: Speed;
  readonly coreDns?: Speed;
}

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 5);
const ROUND_MS = 3_000;
const START_MS = 3_000;
const [ownPort, otherPort] = [5_301, 5_302];
const file = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const [, , coreDns] = process.argv;

function ask(port: number, { pid }: ChildProcess, speed: Speed): void {
  const before = cpuMs(pid!);
  const perSecond = Number(execFileSync(process.execPath, [file('dns-load.js'), String(port), String(ROUND_MS)]));
  speed.perSecond.push(perSecond);
  speed.microseconds.push(((cpuMs(pid!) - before) * 1_000) / (perSecond * (ROUND_MS / 1_000)));
}

/** Serves the same names from a zone file. */
function startCoreDns(program: string, folder: string): ChildProcess {
  const names = Array.from({ length: SERVICES }, (_, i) => `web-${i}.shop.svc 5 IN A ${addressAt('10.96', i)}`);
  const zone = '$ORIGIN cluster.local.\n@ 5 IN SOA ns.dns hostmaster 1 7200 1800 86400 5\n@ 5 IN NS ns.dns\n';
  writeFileSync(path.join(folder, 'zone'), `${zone}${names.join('\n')}\n`);
  writeFileSync(path.join(folder, 'Corefile'), `cluster.local:${otherPort} {\n  file ${folder}/zone\n}\n`);
  return spawn(program, ['-conf', path.join(folder, 'Corefile')], { stdio: 'ignore' });
}

execFileSync('ip', ['link', 'set', 'lo', 'up']);
const folder = mkdtempSync(path.join(tmpdir(), 'troupe-bench-'));
const own = spawn(process.execPath, [...process.execArgv, file('dns-server.js'), String(ownPort)], { stdio: 'ignore' });
const other = coreDns === undefined ? undefined : startCoreDns(coreDns, folder);
await pause(START_MS);
const aSpeed = (): Speed => ({ perSecond: [], microseconds: [] });
const speeds = { own: aSpeed(), ...(other && { coreDns: aSpeed() }) };
for (let round = 0; round < ROUNDS; round++) {
  ask(ownPort, own, speeds.own);
  if (other) ask(otherPort, other, speeds.coreDns!);
}
for (const server of [own, other]) server?.kill('SIGKILL');
rmSync(folder, { recursive: true });
process.stdout.write(`${JSON.stringify(speeds satisfies DnsSpeeds)}\n`);
process.exit();
