import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { root } from '../harness/source-rules.js';

const page = readFileSync(path.join(root, 'docs/guides/testing-extensions.md'), 'utf8');
const [backup, buckets] = [...page.matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, code]) => code!);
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
  t.regex(stdout, /^To repeat it: .*extension test backup\.ts --seed \d+$/m);
});

test.serial("the manual's operator with a fake passes, and a seed prints the same in another process", async (t) => {
  const [first, second] = [
    await extensionTest('buckets.ts', '--seed', '3'),
    await extensionTest('buckets.ts', '--seed', '3'),
  ];
  t.is(first.code, 0, first.stdout + first.stderr);
  t.regex(first.stdout, /calls external\.put[^]*^Digest: \w{16}$/m);
  t.is(second.stdout.replace(/in [\d.]+ s\n$/, ''), first.stdout.replace(/in [\d.]+ s\n$/, ''));
});
