/** Divides the test files between `npm test` and the check `integration`. Paths are relative to the checkout. */
import { globSync } from 'node:fs';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..', '..', '..');

/** What `npm test` runs without a path. These tests get only kubectl, NATS, Redis, libfaketime and Docker. */
export const QUICK_TESTS = [
  'test/contract',
  'test/integration/commands/demo.test.ts',
  'test/integration/commands/main-job.test.ts',
  'test/released',
  'test/simulation',
  'test/unit',
];

export const isWithin = (file: string, fileOrDirectory: string): boolean =>
  fileOrDirectory === '.' || `${file}/`.startsWith(`${fileOrDirectory}/`);

export const isQuickTest = (file: string): boolean => QUICK_TESTS.some((entry) => isWithin(file, entry));

/** Every other test file, so that a new one runs in CI without being listed. */
export const slowTests = (): string[] => findTests('test').filter((file) => !isQuickTest(file));

/** Returns the test sources that a file, directory or pattern names, also below `build/`. Throws if there are none. */
export function findTests(name: string): string[] {
  const relative = path.relative(root, path.resolve(root, name));
  const source = relative.replace(/^build(\/|$)/, '').replace(/\.js$/, '.ts') || 'test';
  const files = globSync([source, `${source}/**/*.test.ts`], { cwd: root }).filter((file) => file.endsWith('.test.ts'));
  if (files.length === 0) throw new Error(`there is no test in ${name}`);
  return files.sort();
}
