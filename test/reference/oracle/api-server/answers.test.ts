import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { startCluster } from '../../../../sdk/start-cluster.js';
import { root } from '../../../harness/source-rules.js';
import type { Answer } from './answer.js';
import { apiClient } from './api-client.js';
import { compare, describeUnlisted } from './compare.js';
import { deliberateDifferences } from './deliberate-differences.js';
import { readAnswers, SAMPLE_FILE, sampleSequences } from './recorded-answers.js';
import { runSequences } from './run-sequences.js';

const sequences = sampleSequences();
const recorded = readAnswers(SAMPLE_FILE, sequences);
const RECORD_AGAIN = 'the sequences have changed: run `npm run check -- api-server --record`';

test('sequences of writes of every kind get the answers that kube-apiserver 1.37 gave', async (t) => {
  if (!recorded) return t.fail(RECORD_AGAIN);
  const cluster = await startCluster({ controllers: 'none', nodes: 0 });
  t.teardown(() => cluster.stop());
  const comparison = compare(sequences, recorded, await runSequences(apiClient(cluster.kubeconfig), sequences, t));
  t.deepEqual(describeUnlisted(comparison), []);
  t.true(comparison.steps > 1_500 && comparison.accepted > 1_000);
});

test('the list of differences hides no change of a decision, a field, an owner, a warning or a write', (t) => {
  if (!recorded) return t.fail(RECORD_AGAIN);
  const faults: Record<string, (answer: Answer) => Answer> = {
    decision: () => ({ status: 422, warnings: [] }),
    object: (answer) => ({
      ...answer,
      object: { ...answer.object, metadata: { ...answer.object.metadata, generation: 9 } },
    }),
    managedFields: (answer) => ({ ...answer, managedFields: [...answer.managedFields!, 'a Update v1 .spec.other'] }),
    warning: (answer) => ({ ...answer, warnings: ['spec.other: something'] }),
    write: (answer) => ({ ...answer, isWritten: true }),
  };
  const sequence = sequences.find(({ kind }) => kind === 'Deployment')!;
  const answers = recorded.get(sequence)!;
  const read = sequence.steps.findIndex(({ method }) => method === 'GET');
  for (const [aspect, withFault] of Object.entries(faults)) {
    const faulty = new Map([[sequence, answers.with(read, withFault(answers[read]!))]]);
    const causes = [...compare([sequence], recorded, faulty).unlisted.keys()];
    t.deepEqual(
      causes.map((cause) => cause.split(':')[0]),
      [aspect],
    );
  }
});

test("the manual's table of differences has exactly the entries of the list", (t) => {
  const page = readFileSync(path.join(root, 'docs', 'reference', 'differences-from-kubernetes.md'), 'utf8');
  const section = page.split(/^### /m).find((part) => part.startsWith('Answers to writes\n'))!;
  t.deepEqual(
    section
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .slice(1),
    deliberateDifferences.map(({ difference, reason }) => `| ${difference} | ${reason} |`),
  );
});
