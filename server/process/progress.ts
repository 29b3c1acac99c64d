/** Prints progress to stderr. A long step prints one line when it starts and one when it finishes. */
import { stderr } from './terminal.js';

export class Progress {
  async step<T>(title: string, work: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    stderr.line(`${title} …`);
    const result = await work();
    stderr.line(`${title}: done in ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
    return result;
  }

  print(line: string): void {
    stderr.write(`${line}\n`);
  }
}
