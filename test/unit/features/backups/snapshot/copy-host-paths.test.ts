import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync } from 'node:fs';
import type { ExecutionContext } from 'ava';
import { startCopier } from '../../../../../features/backups/snapshot/scripts.js';
import { startDetached } from '../../../../../runtime/programs/root-script.js';
import { onLinux } from '../../../../harness/skip-if.js';

async function setUp(t: ExecutionContext, script: string, paths: readonly string[]) {
  const home = realpathSync(mkdtempSync('/var/tmp/troupe-copy-'));
  t.teardown(() => void execFileSync('rm', ['-rf', home]));
  const sh = (text: string) => execFileSync('sh', ['-ec', text], { cwd: home, encoding: 'utf8' }).trim();
  sh(`mkdir -p staging outside/data project/data; echo private > outside/data/f; echo own > project/data/f; ${script}`);
  const lines = paths.map((path, i) => [`copy-${i}`, '', `${home}/${path}`, `${home}/project/target`].join('\n'));
  const copier = await startCopier(startDetached, `${home}/staging`, lines);
  t.teardown(() => copier.kill());
  const run = async (...requests: string[]) => {
    for (const request of requests) await copier.request(request);
  };
  return { sh, run };
}

onLinux("nested host paths and a single file are copied, without the target and Troupe's data", async (t) => {
  const { sh, run } = await setUp(
    t,
    'cd project; mkdir target .troupe; touch target/config .troupe/admin.kubeconfig .troupe/cluster-id',
    ['project', 'project/data', 'project/data/f'],
  );
  await run('measure', 'prepare', 'capture', 'verify', 'build');
  t.is(sh('cd staging; find copy-* | sort | xargs'), 'copy-0 copy-0/data copy-0/data/f copy-1 copy-1/f copy-2');
  t.is(sh('cd staging; cat copy-0/data/f copy-1/f copy-2 | xargs'), 'own own own');
});

onLinux('a link that replaces the path or a parent during the copy is not followed', async (t) => {
  for (const swap of [
    'mv project old; ln -s outside project',
    'mv project/data old; ln -s ../outside/data project/data',
  ]) {
    const { sh, run } = await setUp(t, ':', ['project/data']);
    await run('measure', 'prepare');
    sh(swap);
    await t.throwsAsync(run('capture'), { message: /failed to enter "project"|a symbolic link/ });
    t.is(sh('grep -rl private staging || true'), '');
  }
});
