/**
 * The root worker process of contained-root.ts. Reads one JSON task per line from stdin, writes one reply per line to
 * stdout, and exits when stdin closes.
 */
import { createInterface } from 'node:readline';
import { performRootTask, type RootTask } from './root-tasks.js';

export interface RootRequest {
  readonly id: number;
  readonly task: RootTask;
}

export interface RootReply {
  readonly id: number;
  /** The error message. Absent on success. */
  readonly why?: string | undefined;
}

async function answer(line: string): Promise<void> {
  const { id, task }: RootRequest = JSON.parse(line);
  const why = await performRootTask(task).then(
    () => undefined,
    ({ message }: Error) => message,
  );
  const reply: RootReply = { id, why };
  process.stdout.write(`${JSON.stringify(reply)}\n`);
}

createInterface({ input: process.stdin }).on('line', (line) => void answer(line));
