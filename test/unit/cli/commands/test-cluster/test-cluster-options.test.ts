import test from 'ava';
import {
  admissionFlagsOf,
  type TestClusterOptions,
  validateOptions,
} from '../../../../../cli/commands/test-cluster/test-cluster-options.js';

test('flags that contradict each other are rejected', (t) => {
  const validate = (options: TestClusterOptions) => () => validateOptions(['true'], options);
  t.throws(() => validateOptions([], {}), { message: /needs a command/ });
  t.throws(validate({ controllers: 'none', nodes: 2 }), { message: /remove --nodes 2/ });
  t.throws(validate({ controllers: 'none', runtime: 'docker' }), { message: /remove --runtime docker/ });
  t.throws(validate({ runtime: 'docker', nodes: 0 }), { message: /runs one node, not 0/ });
  t.notThrows(validate({ controllers: 'none', nodes: 0 }));
  t.notThrows(validate({ runtime: 'docker', nodes: 1 }));
});

test('without controllers the ServiceAccount plugin is off, unless it is enabled by name', (t) => {
  const disabled = (options: TestClusterOptions) => admissionFlagsOf(options).disableAdmissionPlugins;
  t.is(disabled({}), undefined);
  t.is(disabled({ controllers: 'none', disableAdmissionPlugins: 'Priority' }), 'ServiceAccount,Priority');
  t.is(disabled({ controllers: 'none', enableAdmissionPlugins: 'Priority, ServiceAccount' }), undefined);
});
