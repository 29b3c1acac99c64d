/** Gives each Tunnel a port of its own. The bug: it trusts the cache to show a claim that was just created. */
import assert from 'node:assert/strict';
import { ConfigMap, operator, resource, s } from 'troupe/sdk';

const Tunnel = resource('example.test/v1', 'Tunnel', { spec: s.object({ host: s.string() }) });

export const define = (hasBug: boolean) =>
  operator(Tunnel, {
    name: 'tunnels',
    namespaces: ['default'],
    owns: [ConfigMap],
    reads: [ConfigMap],
    writes: [ConfigMap],
    async reconcile({ metadata }, { children, list, client, owner }) {
      if (children(ConfigMap).size > 0) return;
      const taken = list(ConfigMap).map((claim) => claim.metadata.labels?.['port']);
      let port = 9000;
      while (taken.includes(String(port))) port++;
      // A name that contains the port lets the API server reject the second claim.
      const name = hasBug ? `${metadata.name}-port` : `port-${port}`;
      await client.create(
        ConfigMap.of(name, { metadata: { labels: { port: String(port) }, ownerReferences: [owner] } }),
      );
    },
    test: {
      check({ list }) {
        const ports = list(ConfigMap).flatMap(({ metadata }) => metadata.labels?.['port'] ?? []);
        assert.ok(new Set(ports).size === ports.length, `two tunnels have the same port: ${ports.join(', ')}`);
      },
    },
  });
