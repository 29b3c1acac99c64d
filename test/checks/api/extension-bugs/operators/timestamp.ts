/** Publishes a Greeting as a ConfigMap. The bug: each run writes the time, which starts another run. */
import { ConfigMap, operator, resource, s } from 'troupe/sdk';

const Greeting = resource('example.test/v1', 'Greeting', {
  spec: s.object({ text: s.string() }),
  status: s.object({ publishedAt: s.string() }),
});

export const define = (hasBug: boolean) =>
  operator(Greeting, {
    name: 'greetings',
    owns: [ConfigMap],
    reconcile({ metadata, spec, status }) {
      const earlier = !hasBug && status?.observedGeneration === metadata.generation ? status?.publishedAt : undefined;
      const publishedAt = earlier ?? new Date().toISOString();
      return { children: [ConfigMap.of(metadata.name, { data: { text: spec.text } })], status: { publishedAt } };
    },
  });
