import { execFileSync } from 'node:child_process';
import test from 'ava';
import { planHolds } from '../../../../features/backups/client/host-paths/plan-holds.js';
import { problemLines } from '../../../../cli/commands/problems/problems-view.js';
import { groupFindings } from '../../../../features/problems/finder/group-findings.js';
import { hostPathUidOf, normalizePath, recordNameOf } from '../../../../schemas/backups/host-paths.js';
import { type InventoryItem, takeInventory } from '../../../../schemas/backups/inventory.js';
import { explainChallenge } from '../../../../schemas/domains/issuance.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { printableLine } from '../../../../schemas/text/printable.js';
import { shellWord } from '../../../../schemas/text/shell-word.js';
import { fc } from '../../../harness/fast-check.js';

const PIECES = [...'`` \t\n\'"\\%!-a,é\x1b'.split(''), '  ', '$ ', '$(id)', '`echo marker`'];
const usersText = fc.array(fc.constantFrom(...PIECES), { minLength: 1, maxLength: 12 }).map((all) => all.join(''));
const commandsIn = (text = ''): string[] => text.split('`').filter((_, index) => index % 2 === 1);

/** A workload with the text as a host path, an NFS share, an image and an entry that names nothing. */
function itemsWith(text: string): InventoryItem[] {
  const sources = [
    { hostPath: { path: `/missing/${text}` } },
    { nfs: { server: text, path: text } },
    { hostPath: { path: '/included' } },
  ];
  const volumeMounts = sources.map((_, i) => ({ name: `v${i}`, mountPath: `/v${i}` }));
  const spec = {
    nodeName: 'm1',
    containers: [{ image: text, imagePullPolicy: 'Never', volumeMounts }],
    volumes: sources.map((source, i) => ({ name: `v${i}`, ...source })),
  };
  const metadata = { namespace: 'team', name: 'web', annotations: { 'backup.troupe.dev/include': `/v2,x${text}` } };
  const record = {
    metadata: { namespace: 'team', name: recordNameOf('/included') },
    status: { result: 'Failed', message: text, claimUid: hostPathUidOf('/included', 'm1') },
  };
  const workloads = [{ apiVersion: 'v1', kind: 'Pod', metadata, spec } as unknown as KubeObject];
  const policy = { spec: { targetId: 'id' } };
  return takeInventory({ claims: [], records: [record as never], volumes: [], namespaces: [], workloads, policy });
}

test("users' text adds no command to the inventory, to a hold or to a certificate's advice", async (t) => {
  const holds = { commandFor: ({ path }: { path: string }) => `\`troupe restore ${shellWord(path)}\`` };
  const property = fc.property(usersText, (text) => {
    const items = itemsWith(text);
    t.true(items.some(({ state }) => state === 'Failed'));
    const challenge = explainChallenge({ spec: { type: 'HTTP-01', dnsName: text }, status: { reason: text } } as never);
    const texts = [
      ...items.flatMap(({ description, message, fix }) => [description, message, fix]),
      ...planHolds({ items, volumes: [], workers: [], holds }).map(({ message }) => message),
      ...Object.values(challenge!),
    ];
    for (const command of texts.flatMap(commandsIn)) t.regex(command, /^(kubectl annotate|troupe (backup|restore)) /);
  });
  await fc.assert(property);
});

test('in a terminal, a problem shows its own commands whole, and no other', async (t) => {
  const property = fc.property(usersText, fc.integer({ min: 40, max: 120 }), (text, width) => {
    const { fix: advice = '' } = itemsWith(text).find(({ name }) => name === normalizePath(`/missing/${text}`))!;
    const finding = { reason: 'DataNotBackedUp', sinceMs: 0, cause: `a ${text.repeat(9)}`, advice } as const;
    const owner = { kind: 'Pod', namespace: 'team', name: 'web' };
    const found = groupFindings([{ finding, owner, object: owner, event: `a ${text}`, command: 'troupe backup list' }]);
    const list = { time: '2026-01-01T00:00:00Z', problems: [found[0]!.problem], omitted: 0, forbidden: [] };
    const lines = problemLines(list, { width }).map(printableLine);
    t.deepEqual(lines.flatMap(commandsIn), commandsIn(advice));
    t.is(lines.filter((line) => /^ *\$/.test(line)).length, 1);
  });
  await fc.assert(property);
});

test('a quoted word has nothing that a page or a terminal would change, and a shell reads the text from it', async (t) => {
  const texts = await fc.sample(usersText, { numRuns: 500 });
  for (const text of texts) t.notRegex(shellWord(text), /[`\p{Cc}]| {2}/u);
  const read = (shell: string, all: readonly string[]) =>
    execFileSync(shell, ['-c', `printf '%s\\0' ${all.map(shellWord).join(' ')}`], { encoding: 'utf8' }).split('\0');
  t.deepEqual(read('bash', texts), [...texts, '']);
  const portable = texts.filter((text) => !text.includes('\x1b') && !text.endsWith('\n'));
  t.deepEqual(read('sh', portable), [...portable, '']);
});
