import test from 'ava';
import type { VirtualHost, RoutingTable } from '../../../../networking/proxy/routing-table.js';
import { servedNames } from '../../../../networking/proxy/served-names.js';

const hostsOf = (...names: (readonly [string, VirtualHost['labels']?])[]): Pick<RoutingTable, 'listeners'> => ({
  listeners: [
    {
      id: 'http-80',
      port: 80,
      serves: {
        protocol: 'HTTP',
        hosts: names.map(([name, labels]) => ({ name, rules: [], ...(labels && { labels }) })),
      },
    },
  ],
});

test('a name is served if a host or wildcard matches it, and catch-all rules do not count', (t) => {
  const isServed = servedNames(hostsOf(['a.example'], ['*.one.example', 'one'], ['*.any.example', 'any'], ['']));
  const names = ['a.example', 'x.one.example', 'x.any.example', 'x.y.any.example'];
  t.deepEqual(names.filter(isServed), names);
  const elsewhere = hostsOf(['a.example']).listeners.map((one) => ({ ...one, address: '127.0.0.2' }));
  t.false(servedNames({ listeners: elsewhere })('a.example'), 'a Gateway with its own address does not count');
  const others = ['b.example', 'x.a.example', 'one.example', 'x.y.one.example', 'any.example', 'example', ''];
  t.deepEqual(others.filter(isServed), []);
});
