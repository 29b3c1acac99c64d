import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { dockerHostOf } from '../../../node-agent/containers/docker-address.js';
import { findDocker } from '../../harness/cluster/images.js';

const whyNot =
  process.getuid?.() === 0
    ? (await findDocker()).docker
      ? ''
      : ' (skipped: no Docker Engine)'
    : ' (skipped: needs root)';
const asRoot = whyNot ? test.skip : test;

asRoot(`the test engine has its own network namespace, and stopping it removes both${whyNot}`, async (t) => {
  const { engine, entering, stop } = await startTestEngine();
  if (engine.kind === 'absent') return t.fail(engine.reason);
  const folder = path.dirname(dockerHostOf(engine.docker).replace('unix://', ''));
  t.true(existsSync(folder));
  const inside = (...command: string[]) =>
    spawnSync(entering[0]!, [...entering.slice(1), ...command], { encoding: 'utf8' }).stdout.trim();
  t.not(inside('readlink', '/proc/self/ns/net'), readlinkSync('/proc/self/ns/net'));
  t.regex(inside('busybox', 'ip', 'link'), /docker0/);
  await stop();
  t.false(existsSync(folder));
  t.is(inside('readlink', '/proc/self/ns/net'), '', 'the network namespace can no longer be entered');
});

asRoot(`with isolated mounts, the machine's kubelet directory is neither seen nor changed${whyNot}`, async (t) => {
  const { entering, stop } = await startTestEngine(undefined, { isolateMounts: true });
  t.teardown(stop);
  const inside = (script: string) =>
    execFileSync(entering[0]!, [...entering.slice(1), 'sh', '-c', script], { encoding: 'utf8' }).trim();
  t.is(inside('pwd'), process.cwd());
  t.is(inside('mkdir /var/lib/kubelet && touch /var/lib/kubelet/marker && ls -A /var/lib/kubelet'), 'marker');
  t.false(existsSync('/var/lib/kubelet/marker'));
});

const whyNoHiding = whyNot || (existsSync('/usr/bin/dpkg-query') ? '' : ' (skipped: needs dpkg)');

(whyNoHiding ? test.skip : test)(
  `a program that was installed by hand is hidden unless declared${whyNoHiding}`,
  (t) => {
    const module = import.meta.resolve('../../../tools/test-runner/declared-programs.js');
    const print = `console.log((await import('${module}')).hideUndeclaredPrograms(['provided']))`;
    const script = `
    mount -t tmpfs tmpfs /usr/local/sbin
    for name in redis-server "it's mine" git provided; do touch "/usr/local/sbin/$name"; done
    eval "$("$0" --eval "$1")"
    ls -A /usr/local/sbin`;
    const args = ['--mount', 'sh', '-ec', script, process.execPath, print];
    t.is(execFileSync('unshare', args, { encoding: 'utf8' }), 'git\nprovided\n');
  },
);
