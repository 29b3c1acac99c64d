/** The CPU time and memory of `troupe chaos rehearse --from`, for the whole command. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { formatCopy } from '../../chaos/rehearse/copy-file.js';
import { program } from '../../test/harness/cluster/run-rehearse.js';
import { aBudget, ZONE } from '../../test/harness/fixtures/rehearsal-manifests.js';
import { SettledCluster } from '../../test/harness/stage/settled-cluster.js';
import type { Benchmark, Figure } from '../harness/report.js';

const PODS = Number(process.env['BENCH_PODS'] ?? 1_000);
const COMMANDS = ['drain n0', 'lose n0', `lose -l ${ZONE}=a`, 'weakest'];
const PRINT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';

/** Three nodes per 100 pods. Ten Deployments have one replica, each on another node, and the others have ten. */
function buildCluster(): SettledCluster {
  const nodes = Math.ceil(0.03 * PODS);
  const cluster = new SettledCluster(nodes);
  for (let i = 0; i < 10; i++) cluster.run(`single-${i}`, [i % nodes]);
  for (let first = 10; first < PODS; first += 10) {
    const placement = Array.from({ length: 10 }, (_, i) => (first + i) % nodes);
    cluster.run(`web-${first}`, placement);
    if (first % 100 === 0) cluster.add(aBudget(`web-${first}`, { maxUnavailable: 2 }));
  }
  return cluster;
}

function measure(command: string, file: string): Figure {
  const args = ['--import', PRINT_USAGE, ...program, 'chaos', 'rehearse', ...command.split(' '), '--from', file];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (status !== 1) throw new Error(`${command} did not find the single replicas: ${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.trim().split('\n').at(-1)!) as NodeJS.ResourceUsage;
  const value = `${((userCPUTime + systemCPUTime) / 1e6).toFixed(1)} CPU s`;
  return { name: `rehearse ${command}, ${PODS} pods`, value, note: `${maxRSS >> 10} MB` };
}

export const rehearsal: Benchmark = async (say) => {
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'troupe-bench-')), 'copy.json');
  try {
    writeFileSync(file, formatCopy(buildCluster().source.copy));
    return COMMANDS.map((command) => {
      say(command);
      return measure(command, file);
    });
  } finally {
    rmSync(path.dirname(file), { recursive: true });
  }
};
