/**
 * `main.js conformance|further-specs [--focus REGEX] [--sample] [--zones] [--distributed] [--titles]` runs Kubernetes' own end-to-end
 * specs, unchanged, on a lab of two machines. `--sample` selects a few quick ones. `--zones` runs those that need
 * several zones, on six machines.
 * `--distributed` runs those for networking on `troupe up --hosts`. `--titles` only prints the selection.
 */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import { fromCondaForge } from '../../../../tools/test-runner/test-backup-programs.js';
import { checkInLab } from '../../../harness/lab/check-in-lab.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { root } from '../../../harness/source-rules.js';
import { debianRoot } from '../../../harness/platforms/debian-root.js';
import { NEWER_DOCKER } from '../../../harness/platforms/newer-engine.js';
import { checkDistributed } from './distributed-target.js';
import { EXPECTATIONS } from './expectations.js';
import { judgeSpecs } from './judge-specs.js';
import { assignZones, prepareLab, targetOf, WORKER_OPTIONS } from './prepare-lab.js';
import { E2E_TEST, GINKGO } from './programs.js';
import { listSpecs, runSpecs, type SpecTarget } from './run-specs.js';
import { batchOf, selectSpecs } from './select-specs.js';
import { describeImages } from './spec-images.js';

const RUNTIMES = { conformance: 'docker', 'further-specs': 'containerd' } as const;
const KUBECTL = 'kubernetes-client=1.34.3';
const progress = new Progress();

await main().catch((error: Error) => {
  progress.print(`troupe: ${error.message}`);
  process.exitCode = 1;
});

async function main(): Promise<void> {
  const [list, ...args] = process.argv.slice(2);
  if (list !== 'conformance' && list !== 'further-specs') throw new Error('expected conformance or further-specs');
  const flag = { type: 'boolean', default: false } as const;
  const { values } = parseArgs({
    args,
    options: { focus: { type: 'string' }, sample: flag, zones: flag, distributed: flag, titles: flag },
  });
  const focus = new RegExp(values.focus ?? '');
  const e2eTest = await buildGoProgram(E2E_TEST, progress);
  const specs = selectSpecs(await listSpecs(e2eTest), list, values).filter((spec) => focus.test(spec));
  if (specs.length === 0) throw new Error(`no spec of ${list} matches ${focus}; --titles lists them`);
  if (values.titles) return void process.stdout.write(`${specs.join('\n')}\n`);
  const ginkgo = await buildGoProgram(GINKGO, progress);
  const kubectl = await progress.step('Providing kubectl', async () => fromCondaForge('kubectl', KUBECTL));
  const images = await describeImages(specs, progress);
  const run = { e2eTest, ginkgo, kubectl, results: path.join(root, 'build', 'kubernetes-specs', list) };
  const check = async (target: SpecTarget): Promise<boolean> => {
    rmSync(run.results, { recursive: true, force: true });
    let isPassed = true;
    for (const [name, some] of Map.groupBy(specs, batchOf)) {
      const batch = { ...run, specs: some, results: path.join(run.results, name) };
      const result = await progress.step(`Running ${some.length} specs`, () => runSpecs(target, batch, progress));
      const verdict = judgeSpecs(some, result, values.zones ? [] : EXPECTATIONS);
      process.stdout.write(`${verdict.lines.join('\n')}\n`);
      isPassed &&= verdict.isPassed;
    }
    progress.print(`${isPassed ? 'Passed' : 'Failed'}. The logs and the report are in ${run.results}.`);
    return isPassed;
  };
  if (values.distributed) return checkDistributed(images, check);
  const checkLab = async (lab: Lab): Promise<boolean> => {
    await prepareLab(lab, RUNTIMES[list], specs, images, progress);
    if (values.zones) assignZones(lab, kubectl);
    return check(targetOf(lab));
  };
  // Some specs need privileged containers, which Docker 20 cannot start if the machine withholds a capability.
  const newerRoot = RUNTIMES[list] === 'docker' ? await debianRoot(NEWER_DOCKER, progress) : undefined;
  await checkInLab(values.zones ? 6 : 2, checkLab, { ...WORKER_OPTIONS, newerRoot, runtimes: [RUNTIMES[list]] });
}
