/** Prints progress to stderr. A long step prints one line when it starts and one when it finishes. */
export class Progress {
  async step<T>(title: string, work: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    process.stderr.write(`${title} …\n`);
    const result = await work();
    process.stderr.write(`${title}: done in ${((performance.now() - startedAt) / 1000).toFixed(1)} s\n`);
    return result;
  }

  print(line: string): void {
    process.stderr.write(`${line}\n`);
  }
}
