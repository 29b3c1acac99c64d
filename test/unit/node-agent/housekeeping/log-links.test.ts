import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { isUsedByKubelet, linksOf, LogLinks, removeDeadLinks } from '../../../../node-agent/housekeeping/log-links.js';

const pod = { namespace: 'default', name: 'web-0', uid: 'u1' };

function folders(t: ExecutionContext) {
  const root = mkdtempSync(join(tmpdir(), 'troupe-logs-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const engine = join(root, 'docker');
  const container = (id: string, attempt = 0) => {
    const file = join(engine, id, `${id}-json.log`);
    mkdirSync(join(engine, id), { recursive: true });
    writeFileSync(file, `log of ${id}`);
    return { id, name: 'app', attempt, pod, file };
  };
  return { root, engine, container };
}

test('log links use the kubelet paths and go away with their containers; foreign files are kept', async (t) => {
  const { root, container } = folders(t);
  const links = new LogLinks(root);
  const [first, second] = [container('aaa'), container('bbb', 1)];
  await links.sync([first]);
  await links.sync([first, second]);
  t.is(readFileSync(join(root, 'pods/default_web-0_u1/app/1.log'), 'utf8'), 'log of bbb');
  t.is(readFileSync(join(root, 'containers/web-0_default_app-aaa.log'), 'utf8'), 'log of aaa');
  t.false(await isUsedByKubelet(root));
  writeFileSync(join(root, 'containers/other.log'), '');
  await links.sync([second]);
  t.deepEqual(readdirSync(join(root, 'pods/default_web-0_u1/app')), ['1.log']);
  await links.sync([]);
  t.deepEqual([readdirSync(join(root, 'pods')), readdirSync(join(root, 'containers'))], [[], ['other.log']]);
});

test('dead links left by a killed agent are removed; links to another engine are kept', async (t) => {
  const { root, engine, container } = folders(t);
  await new LogLinks(root).sync([container('aaa'), { ...container('bbb'), name: 'side' }]);
  symlinkSync('/nowhere/ccc/ccc-json.log', join(root, 'containers/foreign.log'));
  rmSync(join(engine, 'aaa'), { recursive: true });
  await removeDeadLinks(root, engine);
  t.deepEqual(readdirSync(join(root, 'containers')).sort(), ['foreign.log', 'web-0_default_side-bbb.log']);
  t.deepEqual(readdirSync(join(root, 'pods/default_web-0_u1')), ['side']);
});

test('a log directory used by a kubelet is detected, and link names are capped at 255 characters', async (t) => {
  const { root } = folders(t);
  mkdirSync(join(root, 'pods/default_x_u2/app'), { recursive: true });
  writeFileSync(join(root, 'pods/default_x_u2/app/0.log'), '');
  t.true(await isUsedByKubelet(root));
  const long = {
    id: 'a'.repeat(64),
    name: 'c'.repeat(63),
    attempt: 0,
    pod: { ...pod, name: 'p'.repeat(253) },
    file: '',
  };
  t.is(linksOf(long)[1].length, 'containers/'.length + 255);
});
