/** Yes/no prompts on the terminal. */
import { createInterface } from 'node:readline/promises';
import { printableText } from '../../schemas/text/printable.js';

let mayPrompt = true;

/** Whether stdin is a terminal, so that the user can be prompted. */
export const isInteractive = (): boolean => mayPrompt && Boolean(process.stdin.isTTY);

/** Makes this process behave as if it had no terminal. */
export function disablePrompts(): void {
  mayPrompt = false;
}

/** An empty answer selects `byDefault`. */
export async function confirm(question: string, byDefault: boolean): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await terminal.question(`${printableText(question)} [${byDefault ? 'Y/n' : 'y/N'}] `);
  terminal.close();
  return answer.trim() === '' ? byDefault : /^\s*y(es)?\s*$/i.test(answer);
}
