/** Runs every decision's lines in every situation, and prints a `Report`. It must have namespaces of its own. */
import assert from 'node:assert/strict';
import { readdirSync, writeSync } from 'node:fs';
import { type ClusterName, type Decision, decisions } from './decisions.js';
import { expectedOutcome, type Outcome, type Situation, situations } from './expected-outcome.js';
import { Machine } from './machine.js';
import { type Result, runInProcess } from './run-in-process.js';

export interface Report {
  readonly runs: number;
  readonly failures: readonly string[];
}

interface Observed extends Result {
  /** The clusters that got a request, or were stopped. */
  readonly touched: readonly ClusterName[];
}

const NO_CLUSTER = /no cluster found|kubeconfig \S+ not found/;
const REFUSAL = /found (the cluster|this machine's)|nothing was changed/;
/** It names both the cluster that a command chose, and the one that other commands find. */
const CHOICE = /^Warning: this acts on (.*), although .*$/m;

assert.equal(process.pid, 1, 'it stops and deletes the clusters that it finds');
assert.deepEqual(readdirSync('/etc'), ['passwd']);
const machine = new Machine();
const exit = process.exit.bind(process);
// The support bundle starts `troupe doctor` in this way, which is run here by itself.
process.argv[1] = '/dev/null';
await machine.listen();
const report = await runAll();
writeSync(1, JSON.stringify(report));
exit(0);

async function runAll(): Promise<Report> {
  const failures: string[] = [];
  let runs = 0;
  for (const situation of situations)
    for (const decision of decisions)
      for (const line of decision.lines) {
        const [expected, observed] = [expectedOutcome(decision, situation), await observe(line, situation)];
        if (!matches(observed, expected, decision, situation))
          failures.push(`${line}: ${JSON.stringify({ situation, expected, observed })}`);
        runs++;
      }
  return { runs, failures };
}

async function observe(line: string, situation: Situation): Promise<Observed> {
  const requested = new Set<ClusterName>();
  machine.enter(situation);
  machine.onRequest = (cluster) => {
    requested.add(cluster);
    // The agent retries until it is stopped.
    if (line === 'federation agent') process.emit('SIGTERM');
  };
  const result = await runInProcess(line.split(' ').map((word) => machine.inputs[word] ?? word));
  return { ...result, touched: [...new Set([...requested, ...machine.stoppedClusters()])] };
}

function matches(observed: Observed, expected: Outcome, decision: Decision, { clusters }: Situation): boolean {
  const { code, output, touched } = observed;
  const names = (wanted: readonly ClusterName[]): boolean =>
    wanted.every((one) => machine.namesIn(output).includes(one));
  switch (expected.kind) {
    case 'acts':
      return touched.length > 0 ? touched.join() === expected.on : showsWorkOn(expected.on, output, decision);
    case 'refuses':
      return code !== 0 && touched.length === 0 && REFUSAL.test(output) && names([expected.on]);
    case 'findsNone':
      return code !== 0 && touched.length === 0 && NO_CLUSTER.test(output) && names(clusters);
    case 'succeeds':
      // `status` counts the nodes of each cluster.
      return code === 0 && (touched.length === 0 || decision.special === 'lists') && names(expected.names);
    case 'warns':
      return (
        touched.length === 0 && (expected.of ? output.startsWith('Warning') && names(['up']) : !/Warning/.test(output))
      );
  }
}

function showsWorkOn(cluster: ClusterName, printed: string, { shows }: Decision): boolean {
  const [warning = '', chosen] = CHOICE.exec(printed) ?? [];
  if (chosen !== undefined && machine.namesIn(chosen).join() !== cluster) return false;
  const output = printed.replace(warning, '');
  if (shows === undefined || NO_CLUSTER.test(output) || REFUSAL.test(output)) return false;
  return shows === 'name' ? machine.namesIn(output).join() === cluster : shows[cluster]?.test(output) === true;
}
