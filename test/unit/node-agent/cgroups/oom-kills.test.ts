import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { OomKills } from '../../../../node-agent/cgroups/oom-kills.js';
import { FakeSystemd } from './fake-systemd.js';

const POD = 'troupe-pod1.slice';

function aPod(t: ExecutionContext) {
  const systemd = new FakeSystemd(t);
  const count = (kills: number) => {
    systemd.start(POD);
    writeFileSync(systemd.fileOf(POD, 'memory.events'), `max 9\noom 7\noom_kill ${kills}\n`);
  };
  return { kills: new OomKills(systemd.mount), count };
}

test("an OOM kill in a pod's cgroup explains one container's SIGKILL, and no later one", (t) => {
  const { kills, count } = aPod(t);
  kills.watch(POD);
  count(3);
  kills.watch(POD); // The engine may still report the container as running.
  t.deepEqual([kills.explains(POD, 'a'), kills.explains(POD, 'b')], [true, false]);
  count(4);
  t.deepEqual(
    ['b', 'c', 'a'].map((id) => kills.explains(POD, id)),
    [false, true, true],
  );
});

test('kills from before the agent started explain nothing, and a recreated cgroup counts from zero', (t) => {
  const { kills, count } = aPod(t);
  count(5);
  t.false(kills.explains(POD, 'a'));
  kills.watch(POD);
  t.false(kills.explains(POD, 'b'));
  count(0);
  kills.watch(POD);
  count(1);
  t.false(kills.explains(undefined, 'of a pod without a cgroup'));
  t.true(kills.explains(POD, 'c'));
});

test("on cgroup v1, the kernel's log names the container that was killed", (t) => {
  const { mount } = new FakeSystemd(t);
  const log = join(mount, 'kmsg');
  mkdirSync(join(mount, 'memory'));
  writeFileSync(join(mount, 'memory', 'memory.oom_control'), '');
  t.false(new OomKills(mount, log).explains(POD, '9bca'), 'the log is unreadable');
  writeFileSync(log, '6,1,2,-;oom-kill:constraint=CONSTRAINT_MEMCG,task_memcg=/troupe/pod1/9bca,task=dd\n');
  const kills = new OomKills(mount, log);
  t.deepEqual([kills.explains(POD, '9bca'), kills.explains(POD, '065d')], [true, false]);
  t.true(new OomKills(mount, log).explains(undefined, '9bca'), 'the pod needs no cgroup for that');
});
