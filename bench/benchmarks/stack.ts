/**
 * Measures the time from `troupe stack deploy` until five services are ready, with new volumes. The baseline is
 * `docker compose up --wait`. The two alternate, each on its own Docker Engine.
 */
import { Progress } from '../../server/process/progress.js';
import { findCompose } from '../../test/harness/programs/real-compose.js';
import { whyNoServers } from '../../test/harness/fixtures/server-images.js';
import { BENCHMARK_CASE } from '../../test/checks/applications/stacks/cases/cases.js';
import { DeployedStack } from '../../test/checks/applications/stacks/deployed-stack.js';
import type { Platform } from '../../test/checks/applications/stacks/platform.js';
import { withPlatforms } from '../../test/checks/applications/stacks/platforms.js';
import { median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';

const name = 'Time until a stack of five services is ready';
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);

function whyNot(): string | undefined {
  if (process.getuid?.() !== 0) return 'needs root';
  return findCompose() ? whyNoServers() : 'needs Docker Compose';
}

export async function stack(say: (text: string) => void): Promise<readonly Figure[]> {
  const note = whyNot();
  if (note) return [{ name, value: 'skipped', note }];
  const results: { composeMs: number; troupeMs: number }[] = [];
  await withPlatforms(['compose', 'troupe'], new Progress(), async ([compose, troupe]) => {
    for (let round = 0; round <= rounds; round++) {
      const [composeMs, troupeMs] = [await timeDeployment(compose!), await timeDeployment(troupe!)];
      say(`${round === 0 ? 'warm-up' : `round ${round}`}: Compose ${ms(composeMs)}, Troupe ${ms(troupeMs)}`);
      if (round > 0) results.push({ composeMs, troupeMs });
    }
  });
  const ratios = results.map(({ composeMs, troupeMs }) => troupeMs / composeMs);
  return [
    {
      name,
      value: ms(median(results.map(({ troupeMs }) => troupeMs))),
      limit: `${ms(median(results.map(({ composeMs }) => composeMs)))} (docker compose up --wait)`,
      ratio: median(ratios),
      note: `ratios from ${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}; the target is 1.5`,
    },
  ];
}

/** Rejects unless the stack answers right after the command, so that returning early gains nothing. */
async function timeDeployment(platform: Platform): Promise<number> {
  const deployed = new DeployedStack(platform, BENCHMARK_CASE);
  try {
    const startedMs = performance.now();
    await deployed.deploy();
    const tookMs = performance.now() - startedMs;
    const question = BENCHMARK_CASE.questions[0]!;
    const answer = await question.ask(deployed);
    if (answer !== question.expected) throw new Error(`the stack on ${platform.name} is not ready: ${answer}`);
    return tookMs;
  } finally {
    await deployed.remove();
  }
}
