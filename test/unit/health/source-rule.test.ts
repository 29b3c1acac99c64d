import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { root, type SourceFile, sourceFiles, withoutComments } from '../../harness/source-rules.js';

const COUNTS =
  /\b(readyReplicas|availableReplicas|updatedReplicas|numberReady|numberAvailable|updatedNumberScheduled)\b/;
const WAITING_REASON =
  /\bwaiting[?!]?\.reason\b|\bstate[?!]?\.waiting \?\?|\b(CrashLoopBackOff|ImagePullBackOff|ErrImagePull)\b/;

const EXEMPT: Readonly<Record<string, RegExp>> = {
  'is health/ itself, or no part of the product': /^(health|test|bench|tools)\//,
  'writes local statuses': /^(actors\/controllers\/workloads|node-agent\/pod)\//,
  "writes a hub's statuses":
    /^features\/federation\/controller\/(status\/(workload-status|revision-sets)|objects\/custom-workload)\.ts$/,
  'copies statuses into a rehearsal': /^chaos\/rehearse\/copied-fields\.ts$/,
  "has the kinds' types and rules": /^schemas\/(api|kinds)\//,
  'has metrics': /^features\/monitoring\//,
  'describes objects': /^cli\/commands\/k\/describe-/,
};

function dashboardFiles(): SourceFile[] {
  const names = readdirSync(path.join(root, 'dashboard'), { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => ({ name: `dashboard/${name}`, text: readFileSync(path.join(root, 'dashboard', name), 'utf8') }));
}

function judgesByItself({ name, text }: SourceFile): boolean {
  if (Object.values(EXEMPT).some((pattern) => pattern.test(name))) return false;
  const code = withoutComments(text);
  return COUNTS.test(code) || WAITING_REASON.test(code);
}

test('only health/ reads replica counts and the reasons for which containers wait', (t) => {
  const files = [...sourceFiles(), ...dashboardFiles()];
  t.true(files.some(({ name }) => name === 'dashboard/main.tsx'));
  t.deepEqual(
    files.filter(judgesByItself).map(({ name }) => name),
    [],
  );
});

test('each way of reading them is detected', (t) => {
  const reads = [
    'const isUp = status.readyReplicas > 0;',
    'const { numberReady } = status;',
    'const reason = state?.waiting?.reason;',
    'const { reason } = state?.waiting ?? {};',
    "const isBad = reason === 'CrashLoopBackOff';",
  ];
  for (const text of reads) t.true(judgesByItself({ name: 'cli/a.ts', text }), text);
});
