/** Takes one case through its life on one platform, and collects the answers. */
import { setTimeout as pause } from 'node:timers/promises';
import { deadlineFor } from '../../../harness/deadlines.js';
import { soon, once } from './cases/questions.js';
import { DeployedStack } from './deployed-stack.js';
import type { Platform } from './platform.js';
import type { Question, StackCase } from './stack-case.js';

const RETRY_MS = 250;

export interface CaseResult {
  /** The number of answers that were as expected. */
  readonly correct: number;
  readonly failures: readonly string[];
}

/** Never rejects, and removes the stack. */
export async function runCase(platform: Platform, stackCase: StackCase): Promise<CaseResult> {
  const stack = new DeployedStack(platform, stackCase);
  const failures: string[] = [];
  const fail = (error: Error) => void failures.push(error.message);
  let correct = 0;
  const ask = async (question: Question) => {
    const answer = await answerOf(stack, question);
    if (answer === question.expected) return void correct++;
    const [actual, expected] = [answer, question.expected].map((text) => JSON.stringify(text));
    failures.push(`${question.title}: got ${actual}, expected ${expected}\n${stack.lastError}`.trim());
  };
  await exercise(platform, stackCase, stack, ask).catch(fail);
  await stack.remove().catch(fail);
  return { correct, failures };
}

async function answerOf(stack: DeployedStack, question: Question): Promise<string> {
  for (const deadlineMs = performance.now() + deadlineFor(10_000); ; await pause(RETRY_MS)) {
    const answer = await question.ask(stack);
    if (answer === question.expected || question.once || performance.now() > deadlineMs) return answer;
  }
}

async function exercise(
  { crash, engines }: Platform,
  { questions, data }: StackCase,
  stack: DeployedStack,
  ask: (question: Question) => Promise<void>,
): Promise<void> {
  const readData = (when: string) => ask(soon(`the data is there ${when}`, data.read, data.expected));
  await stack.deploy();
  for (const question of questions) await ask(question);
  await data.write(stack);
  await readData('once it is written');

  const byEngine = await stack.containers();
  const isSpread = async () => String(byEngine.filter((ids) => ids.length > 0).length > 1);
  if (engines.length > 1) await ask(once('the stack runs on several machines', isSpread, 'true'));
  const compare = async () => describeChange(byEngine.flat(), (await stack.containers()).flat());
  if (crash) {
    await crash();
    await readData('after kill -9');
  }
  await stack.deploy();
  await ask(once(`${crash ? 'kill -9 and ' : ''}a second deployment keep the containers`, compare, 'all kept'));
  await stack.recreate();
  await ask(soon('--force-recreate replaces the containers', compare, 'all replaced'));
  await readData('in new containers');
}

function describeChange(before: readonly string[], after: readonly string[]): string {
  const kept = after.filter((id) => before.includes(id)).length;
  const isComplete = before.length > 0 && after.length === before.length;
  if (isComplete && kept === before.length) return 'all kept';
  return isComplete && kept === 0 ? 'all replaced' : `${kept} of ${before.length} kept, and ${after.length - kept} new`;
}
