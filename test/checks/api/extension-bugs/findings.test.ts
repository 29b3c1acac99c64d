import test from 'ava';
import { createThread, type SourceOptions, testSource } from './planted-bugs.js';

const oneSeed: SourceOptions = { first: 1, count: 1, shrinkRunsMax: 0 };

const anOperator = (members: string) => `
import { ConfigMap, Job, operator, resource, Role, s } from 'troupe/sdk';
const Thing = resource('example.test/v1', 'Thing', { spec: s.object({ size: s.integer() }) });
export default operator(Thing, { name: 'things', ${members} });`;

const aRule = (members: string) => `
import { admission, ConfigMap } from 'troupe/sdk';
export default admission(ConfigMap, { name: 'rule', failurePolicy: 'Fail', ${members} });`;

const grant = `Role.of('r', { rules: [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'] }] })`;

const cases: Readonly<Record<string, readonly [source: string, type: string, message: RegExp]>> = {
  'a promise that never settles': [anOperator('reconcile: () => new Promise(() => {})'), 'hang', /did not finish/],
  'a request that RBAC refuses': [
    anOperator(`owns: [Role], reconcile: () => ({ children: [${grant}] })`),
    'missing-permission',
    /attempting to grant/,
  ],
  'a child that its TTL keeps deleting': [
    anOperator(`owns: [Job], reconcile: ({ metadata: { name } }) => ({ children: [Job.of(name, { spec: {
      ttlSecondsAfterFinished: 0, template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'a' }] } },
    } })] })`),
    'endless-writes',
    /keeps creating Job default\/\w+/,
  ],
  'a real request': [
    anOperator(`reconcile: async () => void (await fetch('http://127.0.0.1:1'))`),
    'real-io',
    /called fetch.*\(extension\.ts:4\)/,
  ],
  'state that outlives a process': [
    anOperator(`owns: [ConfigMap], reconcile({ metadata: { name } }) {
      globalThis.runs = (globalThis.runs ?? 0) + 1;
      return { children: [ConfigMap.of(name, { data: { first: String(globalThis.runs < 2) } })] };
    }`),
    'nondeterminism',
    /Two runs of the same seed differ/,
  ],
  'a rule that admits what it should reject': [
    aRule(`validate() {}, test: { rejects: [ConfigMap.of('bad', {})] }`),
    'wrong-verdict',
    /admits ConfigMap default\/bad/,
  ],
  'a policy that fails for a node without labels': [
    `import { scoring } from 'troupe/sdk';
     export default scoring({ name: 'zones', score: (node) => node.metadata.labels['topology.kubernetes.io/zone'].length });`,
    'error',
    /Node node-3 fails: TypeError/,
  ],
  'an uncaught exception': [
    anOperator(`reconcile: () => queueMicrotask(() => JSON.parse('{'))`),
    'crash',
    /^The process crashed in or after reconcile for Thing .*\(extension\.ts:4\)/,
  ],
};

// The tests are serial, because the limits apply to the CPU time and memory of the whole process.
const thread = createThread();
test.after.always(() => thread.close());

for (const [title, [source, type, message]] of Object.entries(cases))
  test.serial(`${title} is reported as ${type}`, async (t) => {
    const finding = (await testSource(thread, source, oneSeed))?.finding;
    t.is<unknown, string>(finding?.type, type, finding?.message);
    t.regex(finding!.message, message);
  });

test.serial('a misspelt setting is refused with the valid ones', async (t) => {
  await t.throwsAsync(testSource(thread, anOperator('reconcile() {}, test: { sample: [] }'), oneSeed), {
    message: 'test has the unknown field sample: use samples, objects, fake, check, allow',
  });
});

// These are at the file's top level, so that no cluster has to start.
test.serial('an endless loop is reported as hang', async (t) => {
  const failure = await testSource(createThread({ stepCpuMsMax: 300 }), 'for (;;);', oneSeed);
  t.like(failure?.finding, { type: 'hang' });
  t.regex(failure!.finding!.message, /^An endless loop in or after the file's top level/);
});

test.serial('a leak outside the heap is reported as crash', async (t) => {
  const source = `const all = [];
    while (all.length < 100) {
      all.push(Buffer.alloc(10e6, 1));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    }
    for (;;);`;
  const failure = await testSource(createThread({ growthMbMax: 50 }), source, oneSeed);
  t.like(failure?.finding, { type: 'crash' });
  t.regex(failure!.finding!.message, /^Memory grew by more than 50 MiB/);
});
