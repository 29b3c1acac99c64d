import test from 'ava';
import { impersonationHeaders } from '../../member-agent/transport/serve-proxy.js';

test('a name is passed on whole, as UTF-8, under the prefix', (t) => {
  t.deepEqual(impersonationHeaders({ user: 'zoë', groups: ['a, system:masters'] }), {
    'impersonate-user': Buffer.from('federation:zoë').toString('latin1'),
    'impersonate-group': ['federation:a, system:masters'],
  });
});

test('a name that HTTP would turn into another, or into none, is refused', (t) => {
  for (const name of ['', 'jane ', 'jane\t', 'jane\r\nImpersonate-Group: system:masters', '\ud800', undefined, 7]) {
    t.throws(() => impersonationHeaders({ user: name, groups: [] }), { message: /cannot be passed/ });
    t.throws(() => impersonationHeaders({ user: 'jane', groups: [name] }), { message: /cannot be passed/ });
  }
  t.throws(() => impersonationHeaders(undefined), { message: /cannot be passed/ });
});
