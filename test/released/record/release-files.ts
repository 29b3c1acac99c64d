/** Writes the files of one release. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { root } from '../../harness/source-rules.js';
import type { ReleaseMachine } from '../../harness/releases/release-machine.js';

export class ReleaseFiles {
  constructor(private readonly directory: string) {}

  get manifests(): string {
    return readFileSync(path.join(this.directory, 'objects.yaml'), 'utf8');
  }

  /** Writes `NAME.gz`. Throws if the content depends on where the checkout is. */
  write(name: string, content: Buffer): void {
    const at = content.indexOf(path.resolve(root));
    if (at >= 0) throw new Error(`${name} contains the checkout's path: ${content.toString('utf8', at - 80, at + 80)}`);
    writeFileSync(path.join(this.directory, `${name}.gz`), gzipSync(content, { level: 9 }));
  }

  async writeObjects(name: string, cluster: ReleaseMachine): Promise<void> {
    const byUid = Map.groupBy((await cluster.objects()).values(), ({ metadata }) => metadata.uid);
    const items = Array.from(byUid.values(), ([inPreferredVersion]) => inPreferredVersion);
    this.write(`${name}.json`, Buffer.from(JSON.stringify({ items })));
  }

  /** Leaves out the processes' own logs, and the copy of the release's program, which would run instead of ours. */
  writeArchive(name: string, directory: string, ...paths: readonly string[]): void {
    const excluded = ['--exclude=*.log', '--exclude=troupe-machine/programs'];
    const args = ['-c', '--sparse', '--numeric-owner', ...excluded, '-C', directory, ...paths];
    this.write(`${name}.tar`, execFileSync('tar', args, { maxBuffer: 256 * 1_024 * 1_024 }));
  }
}
