import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { root } from '../../../harness/source-rules.js';
import { createThread, testSource } from './planted-bugs.js';

const page = readFileSync(path.join(root, 'docs/guides/extensions.md'), 'utf8');
const section = page.slice(page.indexOf('## Test an extension under faults'));
const [backup, buckets] = [...section.matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, code]) => code!);
const directory = mkdtempSync(path.join(tmpdir(), 'troupe-extension-'));
writeFileSync(path.join(directory, 'backup.ts'), backup!);
writeFileSync(path.join(directory, 'buckets.ts'), buckets!);

test.after.always(() => rmSync(directory, { recursive: true }));

function extensionTest(...args: string[]): Promise<{ code: unknown; stdout: string; stderr: string }> {
  const command = [path.join(root, 'build/bundle/main.js'), 'extension', 'test', ...args];
  return new Promise((resolve) => {
    execFile(process.execPath, command, { cwd: directory }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

test.serial("the manual's faulty operator fails with one action, one fault and the command to repeat it", async (t) => {
  const { code, stdout } = await extensionTest('backup.ts');
  t.is(code, 1);
  t.regex(stdout, /^FAILED at seed \d+: duplicate$/m);
  t.deepEqual(stdout.match(/(?<= s {2})(user|FAULT)/g), ['user', 'FAULT'], stdout);
  t.regex(stdout, /^To repeat it: .*extension test \S*backup\.ts --seed \d+$/m);
});

test.serial("the manual's operator with a fake passes, and a seed runs the same alone and after another", async (t) => {
  const { code, stdout, stderr } = await extensionTest('buckets.ts', '--seed', '3');
  t.is(code, 0, stdout + stderr);
  const [thread, digests]: [ReturnType<typeof createThread>, string[]] = [createThread(), []];
  t.teardown(() => thread.close());
  await testSource(thread, buckets!, { first: 2, count: 2, onPass: ({ digest }) => digests.push(digest.slice(0, 16)) });
  t.regex(stdout, new RegExp(`calls external\\.put[^]*^Digest: ${digests[1]}$`, 'm'));
  t.not(digests[0], digests[1]);
});
