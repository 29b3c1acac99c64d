import test from 'ava';
import { checkEarlierBinds } from '../../../../compose/deploy/moved-binds.js';

const mounting = (path: string) => ({
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    template: {
      spec: {
        volumes: [{ name: 'v', hostPath: { path } }],
        containers: [{ volumeMounts: [{ name: 'v', mountPath: '/data' }] }],
      },
    },
  },
});

test('a rollback does not return to a bind directory that has been moved away', (t) => {
  const plan = { restored: [{ object: mounting('/old/data'), live: mounting('/new/data') }] } as never;
  const check = (...present: string[]) => checkEarlierBinds('shop', plan, (path) => present.includes(path));
  t.throws(() => check('/new/data'), { message: /cannot roll back stack shop/ });
  t.notThrows(() => check('/new/data', '/old/data'));
  t.notThrows(() => check(), 'the node is another machine');
});
