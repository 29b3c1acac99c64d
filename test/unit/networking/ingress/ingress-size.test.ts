import test from 'ava';
import { planIngresses } from '../../../../networking/ingress/ingress-plan.js';
import type { HttpService } from '../../../../networking/proxy/routing-table.js';
import type { IngressItem } from '../../../../schemas/messages/ingress-feeds.js';

test('an Ingress whose paths would repeat a large annotation loses its further paths, and another is served', (t) => {
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const annotations = {
    'whitelist-source-range': Array.from({ length: 2_000 }, (_, i) => `10.${i % 256}.${i >> 8}.0/24`).join(),
  };
  const ingressOf = (host: string, length: number) => {
    const paths = Array.from({ length }, (_, i) => ({ path: `/${i}`, pathType: 'Prefix' as const, backend }));
    return [`${host}/web`, { created: '', className: 'c', annotations, rules: [{ host, http: { paths } }] }] as [
      string,
      IngressItem,
    ];
  };
  const { listeners, notes } = planIngresses({
    ingresses: [ingressOf('large', 500), ingressOf('small', 1)],
    classes: new Set(['c']),
    services: new Map(),
    secrets: new Map(),
    ports: { http: 80, https: 443 },
  });
  const [, large, small] = (listeners[0]!.serves as HttpService).hosts;
  t.like(
    large!.rules.find(({ path }) => path.value === '/499'),
    { action: { reason: 'closed' }, filters: undefined },
  );
  t.true(JSON.stringify(large).length < 9 * 2 ** 20);
  t.like(small, { name: 'small', rules: [{ action: { kind: 'forward' } }] });
  t.regex(notes.map(({ message }) => message).join(), /exceed 8 MiB/);
});
