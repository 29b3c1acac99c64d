import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { loadKubeconfig } from '../../../client/kubeconfig/load-kubeconfig.js';

const root = mkdtempSync(path.join(tmpdir(), 'troupe-kubeconfig-'));
test.after.always(() => rmSync(root, { recursive: true }));

const kubeconfig = (name: string, host: string, current = name) => `
clusters: [{ name: ${name}, cluster: { server: "https://${host}", certificate-authority: ca.crt } }]
users: [{ name: ${name}, user: { token: ${host} } }]
contexts: [{ name: ${name}, context: { cluster: ${name}, user: ${name} } }]
current-context: "${current}"
`;

const fileOf = (name: string) => path.join(root, name, 'config');
for (const [name, content] of Object.entries({
  a: kubeconfig('a', 'a'),
  b: kubeconfig('b', 'b'),
  twin: kubeconfig('a', 'twin'),
  unselected: kubeconfig('a', 'unselected', ''),
  selection: 'current-context: b',
  empty: '',
  comment: '---\r\n# nothing yet\r\n',
  utf16: Buffer.from(`\ufeff${kubeconfig('utf16', 'utf16')}`, 'utf16le'),
  broken: 'users: [{ token: secret',
})) {
  mkdirSync(path.join(root, name));
  writeFileSync(fileOf(name), content);
}

for (const [list, winner] of Object.entries({
  'a:b': 'a',
  'b:a': 'b',
  'a:a': 'a',
  'twin:a': 'twin',
  'unselected:b': 'b',
  'unselected:a': 'unselected',
  'selection:a:b': 'b',
  'missing:empty:comment:b:a': 'b',
  'utf16:a': 'utf16',
}))
  test(`the files ${list} select the cluster, CA and user of ${winner}`, (t) => {
    const config = loadKubeconfig(list.split(':').map(fileOf));
    t.is(config.cluster.text('server'), `https://${winner}`);
    t.is(config.cluster.path('certificate-authority'), path.join(root, winner, 'ca.crt'));
    t.is(config.user.text('token'), winner);
  });

test('a broken file is named, and the next cluster is not used instead', (t) => {
  const { message } = t.throws(() => loadKubeconfig(['broken', 'a'].map(fileOf)));
  t.regex(message, /^failed to load kubeconfig \S+broken\/config: .+$/);
  t.notRegex(message, /secret/);
});
