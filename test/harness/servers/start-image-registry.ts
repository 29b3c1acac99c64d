/** Runs image-registry.ts as a process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';

export interface ImageRegistry {
  /** `127.0.0.1:PORT`. */
  readonly host: string;
  /** Moves all tags to new images. */
  push(): Promise<void>;
  stop(): Promise<void>;
}

/** `args` follow the port. `entering` is the command prefix for the engine's network namespace, and must exec. */
export async function startImageRegistry(
  port: number,
  args: readonly string[] = [],
  entering: readonly string[] = [],
): Promise<ImageRegistry> {
  const program = path.join(import.meta.dirname, 'image-registry.js');
  const child = spawn('env', [...entering, process.execPath, program, String(port), ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const nextLine = async () => {
    await Promise.race([once(child.stdout, 'data'), exited]);
    if (child.exitCode !== null) throw new Error(`the registry on port ${port} has exited`);
  };
  await nextLine();
  return {
    host: `127.0.0.1:${port}`,
    push() {
      child.stdin.write('\n');
      return nextLine();
    },
    async stop() {
      child.kill();
      await exited;
    },
  };
}
