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
  t.deepEqual(check('/new/data', '/old/data'), []);
});

test('a rollback warns of an earlier bind directory that it cannot check', (t) => {
  const plan = { restored: [{ object: mounting('/old/data'), live: mounting('/new/data') }] } as never;
  const warning =
    'web would mount /old/data instead of /new/data. Check that the node still has it, or it starts empty';
  const onAnotherMachine = () => false;
  const withoutPermission = (path: string) => (path === '/new/data' ? true : undefined);
  t.deepEqual(checkEarlierBinds('shop', plan, onAnotherMachine), [warning]);
  t.deepEqual(checkEarlierBinds('shop', plan, withoutPermission), [warning]);

  const unmoved = { restored: [{ object: mounting('/data'), live: mounting('/data') }] } as never;
  t.deepEqual(checkEarlierBinds('shop', unmoved, onAnotherMachine), []);
});
