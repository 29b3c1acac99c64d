import test from 'ava';
import { withOwnLines } from '../../../../gateway/http/header-lines.js';

test('repeated impersonation headers stay separate even with commas, and other headers are unchanged', (t) => {
  const joined = { accept: 'a, b', 'impersonate-group': 'dev, ops, too' };
  const raw = ['Accept', 'a', 'Accept', 'b', 'Impersonate-Group', 'dev', 'IMPERSONATE-GROUP', 'ops, too'];
  t.deepEqual(withOwnLines(joined, raw), {
    accept: 'a, b',
    'impersonate-user': '',
    'impersonate-group': ['dev', 'ops, too'],
  });
  const plain = { accept: 'impersonate-group' };
  t.is(withOwnLines(plain, ['Accept', 'impersonate-group']), plain);
});
