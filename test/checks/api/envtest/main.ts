/**
 * `npm run check -- envtest [SUITE…] [--focus REGEX] [--kubernetes]` runs Go suites that were written for envtest under
 * `troupe test-cluster`, unchanged. `--kubernetes` runs them on envtest itself, which shows whose fault a failure is.
 */
import { parseArgs } from 'node:util';
import { onPath } from '../../../../server/dependencies/inspect-dependency.js';
import { Progress } from '../../../../server/process/progress.js';
import { selectParts } from '../../runner/parts.js';
import type { Spec } from '../../../harness/programs/ginkgo-report.js';
import { buildSuite } from './build-suite.js';
import { judgeSuite } from './judge-suite.js';
import { RESULTS_DIRECTORY, runSuite } from './run-suite.js';
import { SUITES } from './suites.js';

const progress = new Progress();

await main().catch((error: Error) => {
  progress.print(`troupe: ${error.message}`);
  process.exitCode = 1;
});

async function main(): Promise<void> {
  const options = { focus: { type: 'string' }, kubernetes: { type: 'boolean', default: false } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const { focus, kubernetes: isOnKubernetes } = values;
  if (isOnKubernetes && !(onPath('kube-apiserver') && onPath('etcd')))
    throw new Error('--kubernetes requires kube-apiserver and etcd on the PATH');
  for (const name of selectParts(Object.keys(SUITES), positionals)) {
    const suite = SUITES[name]!;
    const run = { ...(await buildSuite(name, suite.package, progress)), name, test: suite.test, focus, isOnKubernetes };
    const result = await progress.step(`Running ${name}`, () => runSuite(run, progress));
    const { lines, isPassed } = judgeSuite(result, suite, focus !== undefined);
    const count = (state: Spec['state']) => `${result.specs.filter((spec) => spec.state === state).length} ${state}`;
    const summary = `${name}: ${count('passed')}, ${count('failed')}, ${count('skipped')}`;
    process.stdout.write(`${[...lines, summary].join('\n')}\n`);
    if (!isPassed) process.exitCode = 1;
  }
  progress.print(`${process.exitCode ? 'Failed' : 'Passed'}. The logs and reports are in ${RESULTS_DIRECTORY}.`);
}
