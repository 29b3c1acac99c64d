/** Runs `troupe chaos operator` in a network namespace of its own, and compares its findings with the expected ones. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import type { OperatorReport } from '../../../../chaos/operator/report.js';
import { Progress } from '../../../../server/process/progress.js';
import { program } from '../../../harness/cluster/run-rehearse.js';

/** Cases mostly wait, so this many fit on two cores. */
const JOBS = process.env['TROUPE_OPERATOR_JOBS'] ?? '6';
const RACE_TRIES_MAX = 8;
const progress = new Progress();

export interface Sweep {
  readonly title: string;
  readonly flags: readonly string[];
  readonly command: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Each must match a finding's type and message. */
  readonly expected: readonly RegExp[];
  /** Further findings that are real. Without it, any further finding is a false alarm. */
  readonly allowed?: readonly RegExp[];
  /** The expected finding depends on a race. The sweep is repeated until it appears, and it need not recur. */
  readonly isRace?: boolean;
}

async function runSweep({ flags, command, env }: Sweep): Promise<OperatorReport> {
  const troupe = [process.execPath, ...program, 'chaos', 'operator', '--jobs', JOBS, '-o', 'json', ...flags];
  const isolated = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...troupe, '--', ...command];
  const child = spawn('unshare', isolated, {
    env: { ...process.env, KUBECONFIG: '/dev/null', ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  if (!output) throw new Error('the sweep has no report');
  return JSON.parse(output) as OperatorReport;
}

/** Resolves with whether the findings are right. */
export function checkSweep(sweep: Sweep): Promise<boolean> {
  return sweep.isRace ? checkRace(sweep) : checkFindings(sweep);
}

async function checkRace(sweep: Sweep): Promise<boolean> {
  for (let tries = 1; tries <= RACE_TRIES_MAX; tries++) {
    const { findings, cases } = await progress.step(`${sweep.title}, try ${tries}`, () => runSweep(sweep));
    const seen = cases.map(({ id, result, cause }) => `${result} in ${id}: ${findings[0]?.message ?? cause ?? ''}`);
    for (const it of seen) progress.print(it);
    const differing = seen.filter((it) => /^(failed|not confirmed) /.test(it));
    if (sweep.expected.every((pattern) => differing.some((it) => pattern.test(it)))) return true;
    if (findings.length > 0) break;
  }
  progress.print(`MISSED: ${sweep.title}`);
  return false;
}

async function checkFindings(sweep: Sweep): Promise<boolean> {
  const { title, expected, allowed = [] } = sweep;
  const { findings, cases, verdict } = await progress.step(title, () => runSweep(sweep));
  const found = findings.map(({ type, message, cases: [id] }) => `${type} in ${id}: ${message}`);
  const missed = expected.filter((pattern) => !found.some((it) => pattern.test(it)));
  const isReal = (it: string): boolean => [...expected, ...allowed].some((pattern) => pattern.test(it));
  const counts = [...Map.groupBy(cases, ({ result }) => result)].map(([result, all]) => `${all.length} ${result}`);
  progress.print(`${title}: ${counts.join(', ')}.`);
  for (const { id, result, cause } of cases)
    if (result !== 'passed' || cause) progress.print(`  ${id}: ${cause ?? result}`);
  for (const it of found) progress.print(`${isReal(it) ? 'Found' : 'FALSE ALARM'}: ${it}`);
  for (const pattern of missed) progress.print(`MISSED: ${pattern.source}`);
  return ['passed', 'failed'].includes(verdict) && missed.length === 0 && found.every(isReal);
}
