/** A private directory in which one session runs Helm. */
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type HelmInvocation, runHelmProcess } from './helm-process.js';

export class HelmWorkspace {
  constructor(private readonly base: Pick<HelmInvocation, 'executable' | 'directory' | 'signal'>) {}

  pathOf(name: string): string {
    return path.join(this.base.directory, name);
  }

  /** Returns the file's path. Objects are written as JSON, which Helm reads as YAML. */
  async write(name: string, content: string | Uint8Array | object): Promise<string> {
    const file = this.pathOf(name);
    await mkdir(path.dirname(file), { recursive: true });
    const data = typeof content === 'string' || content instanceof Uint8Array ? content : JSON.stringify(content);
    await writeFile(file, data, { mode: 0o600 });
    return file;
  }

  /** Throws HelmError. */
  run(
    args: readonly string[],
    options: Pick<HelmInvocation, 'reason' | 'deadlineMs'> & Partial<HelmInvocation>,
  ): Promise<Buffer> {
    return runHelmProcess({ ...this.base, args, ...options });
  }
}

/** Renders flags as `--name=value`, so that a value is never taken for a flag. Omits false and undefined. */
export const toFlags = (flags: Readonly<Record<string, string | number | boolean | undefined>>): string[] =>
  Object.entries(flags).flatMap(([name, value]) =>
    value === undefined || value === false ? [] : `--${name}=${value}`,
  );
