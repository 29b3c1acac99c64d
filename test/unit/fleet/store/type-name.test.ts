import test from 'ava';
import { findType } from '../../../../fleet/store/type-name.js';

test('a type needs its group only where its name is ambiguous', (t) => {
  const types = ['events', 'deployments.apps', 'widgets.a.example', 'widgets.b.example'];
  t.is(findType('deployments', types), 'deployments.apps');
  t.is(findType('widgets.a.example', types), 'widgets.a.example');
  t.is(findType('events.events.k8s.io', types), 'events');
  t.is(findType('deployment', types), undefined);
  t.throws(() => findType('widgets', types), { message: /ambiguous/ });
});
