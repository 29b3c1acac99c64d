/**
 * Measures the time from `troupe stack deploy` until five services are ready, with new volumes, and then of an update
 * of one service. The baseline is `docker compose up --wait`.
 * The two alternate, each on its own Docker Engine.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../server/process/progress.js';
import { findCompose } from '../../test/harness/programs/real-compose.js';
import { whyNoServers } from '../../test/harness/fixtures/server-images.js';
import { BENCHMARK_CASE } from '../../test/checks/applications/stacks/cases/cases.js';
import { DeployedStack } from '../../test/checks/applications/stacks/deployed-stack.js';
import type { Platform } from '../../test/checks/applications/stacks/platform.js';
import { withPlatforms } from '../../test/checks/applications/stacks/platforms.js';
import { median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';

const NAMES = {
  deployMs: 'Time until a stack of five services is ready',
  updateMs: 'Time until one changed service of that stack is ready',
};

type Times = Readonly<Record<keyof typeof NAMES, number>>;

interface Round {
  readonly compose: Times;
  readonly troupe: Times;
}

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);

function whyNot(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root';
  return findCompose() ? whyNoServers() : 'needs Docker Compose';
}

export async function stack(say: (text: string) => void): Promise<readonly Figure[]> {
  const note = whyNot();
  if (note) return [{ name: NAMES.deployMs, value: 'skipped', note }];
  const results: Round[] = [];
  await withPlatforms(['compose', 'troupe'], new Progress(), async (platforms) => {
    for (let round = 0; round <= rounds; round++) {
      const [compose, troupe] = [await timeStack(platforms[0]!), await timeStack(platforms[1]!)];
      say(`${round === 0 ? 'warm-up' : `round ${round}`}: Compose ${describe(compose)}, Troupe ${describe(troupe)}`);
      if (round > 0) results.push({ compose, troupe });
    }
  });
  return [figureOf('deployMs', results), figureOf('updateMs', results)];
}

const describe = ({ deployMs, updateMs }: Times): string => `${ms(deployMs)} and ${ms(updateMs)}`;

function figureOf(step: keyof Times, results: readonly Round[]): Figure {
  const ratios = results.map(({ compose, troupe }) => troupe[step] / compose[step]);
  return {
    name: NAMES[step],
    value: ms(median(results.map(({ troupe }) => troupe[step]))),
    limit: `${ms(median(results.map(({ compose }) => compose[step])))} (docker compose up --wait)`,
    ratio: median(ratios),
    note: `ratios from ${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
  };
}

async function timeStack(platform: Platform): Promise<Times> {
  const deployed = new DeployedStack(platform, BENCHMARK_CASE);
  try {
    const deployMs = await timeDeployment(deployed, platform);
    changeStorefront(deployed);
    return { deployMs, updateMs: await timeDeployment(deployed, platform) };
  } finally {
    await deployed.remove();
  }
}

/** Adds a variable. Only the storefront has the one that it follows. */
function changeStorefront({ directory }: DeployedStack): void {
  const file = path.join(directory, 'compose.yaml');
  const text = readFileSync(file, 'utf8');
  const changed = text.replace(/^( +)REDIS_HOST: .*$/m, '$&\n$1RELEASE: next');
  if (changed === text) throw new Error(`${file} has no REDIS_HOST`);
  writeFileSync(file, changed);
}

/** Rejects unless the stack answers right after the command, so that returning early gains nothing. */
async function timeDeployment(deployed: DeployedStack, platform: Platform): Promise<number> {
  const startedMs = performance.now();
  await deployed.deploy();
  const tookMs = performance.now() - startedMs;
  const question = BENCHMARK_CASE.questions[0]!;
  const answer = await question.ask(deployed);
  if (answer !== question.expected) throw new Error(`the stack on ${platform.name} is not ready: ${answer}`);
  return tookMs;
}
