/** Deletes each Trial's ConfigMap after an hour. The bug: the deadline is only a timer, which a restart loses. */
import assert from 'node:assert/strict';
import { ConfigMap, operator, resource, s } from 'troupe/sdk';

const Trial = resource('example.test/v1', 'Trial', {
  spec: s.object({ customer: s.string() }),
  status: s.object({ started: s.boolean() }),
});

const HOUR_MS = 3_600_000;

export const define = (hasBug: boolean) =>
  operator(Trial, {
    name: 'trials',
    owns: [ConfigMap],
    writes: [ConfigMap],
    reconcile({ metadata: { name }, status }, { timer, client }) {
      const license = [ConfigMap.of(name, { metadata: { labels: { trial: name } } })];
      if (!hasBug) return { children: timer('expiry', { hours: 1 }) ? [] : license, status: { started: true } };
      if (status?.started) return {};
      setTimeout(() => void client.delete(ConfigMap, name).catch(() => {}), HOUR_MS);
      return { children: license, status: { started: true } };
    },
    test: {
      check({ list }) {
        for (const { metadata } of list(ConfigMap).filter((it) => it.metadata.labels?.['trial'])) {
          const ageMs = Date.now() - Date.parse(metadata.creationTimestamp);
          assert.ok(ageMs < 2 * HOUR_MS, `the trial ${metadata.name} has not expired`);
        }
      },
    },
  });
