import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { keepDataOutOfBuilds } from '../../../../../cli/commands/stack/data-out-of-builds.js';

const data = (directory: string, ignored = '*') => ({
  [`${directory}/cluster-id`]: '',
  [`${directory}/admin.kubeconfig`]: '',
  [`${directory}/.gitignore`]: `# Troupe\n${ignored}\n`,
});

/** Returns the patterns after two deployments. */
async function ignoredIn(t: ExecutionContext, files: Record<string, string>, list = '.dockerignore') {
  const context = mkdtempSync(path.join(tmpdir(), 'troupe-context-'));
  t.teardown(() => rmSync(context, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(context, name)), { recursive: true });
    writeFileSync(path.join(context, name), text);
  }
  for (let i = 0; i < 2; i++)
    await keepDataOutOfBuilds({ name: 'shop', services: { web: { build: { context } } } }, [], {
      progress() {},
      warn() {},
    });
  const file = path.join(context, list);
  return existsSync(file) ? readFileSync(file, 'utf8').match(/^[^#\s].*/gm) : null;
}

test('data directories are added once, as literal paths', async (t) => {
  t.is(await ignoredIn(t, { 'src/a': '' }), null);
  t.deepEqual(await ignoredIn(t, { ...data('.troupe'), ...data('!a/b[1]'), '.dockerignore': 'dist' }), [
    'dist',
    '/.troupe',
    '/!a/b\\[1]',
  ]);
  t.deepEqual(await ignoredIn(t, { ...data('.troupe'), 'Dockerfile.dockerignore': '' }, 'Dockerfile.dockerignore'), [
    '/.troupe',
  ]);
});

test("the user's own line counts, unless an exception follows", async (t) => {
  t.deepEqual(await ignoredIn(t, { ...data('.troupe'), '.dockerignore': 'a\r\n./.troupe/\r\n' }), ['a', './.troupe/']);
  t.deepEqual(await ignoredIn(t, { ...data('.troupe'), '.dockerignore': '.troupe\n!**/*.json\n' }), [
    '.troupe',
    '!**/*.json',
    '/.troupe',
  ]);
});

test("a directory that also has the user's files loses only Troupe's", async (t) => {
  const patterns: string[] = (await ignoredIn(t, data('.', '/store')))!;
  for (const name of ['/store', '/claimed-volumes', '/admin.kubeconfig']) t.true(patterns.includes(name), name);
});

test('a list that cannot be extended stops the build', async (t) => {
  await t.throwsAsync(ignoredIn(t, { ...data('.troupe'), '.dockerignore/x': '' }), { message: /add \.troupe to it$/ });
});
