/**
 * Puts hostile values into everything that a team with `edit` can send. The short form takes a seeded sample;
 * `npm run check -- fields` takes every field. TROUPE_FIELDS selects inputs by a regular expression for their titles.
 */
import test from 'ava';
import type { JsonObject } from '../../../schemas/patch/json-value.js';
import { seededPick } from '../../harness/fixtures/any-fields.js';
import { isLong, sized, testSeed } from '../../harness/test-size.js';
import { bodyInputs } from './body-inputs.js';
import { combinedInputs } from './combined-inputs.js';
import { collectionInputs, isCollection, longestText, smallInputs } from './field-inputs.js';
import { TEXTS } from './hostile-values.js';
import { LONG_KEYS_MAX, metadataInputs } from './metadata-inputs.js';
import { findMetadataKeys, queryInputs, secretInputs } from './named-inputs.js';
import { sampleOf } from './samples.js';
import { HEAP_MIB, SharedCluster } from './shared-cluster.js';
import { Surroundings, writeCalls } from './surroundings.js';
import { type Input, Sweep } from './sweep.js';
import { type Field, fieldsBelow, findWritable, TEAM } from './writable-fields.js';

const INPUT_CPU_MS_MAX = 1_000;
/** The kinds that samples refer to, or that have subresources. */
const FIXTURES =
  /^v1\/(pods|configmaps|secrets|service(account)?s|gateways|resourceclaimtemplates|deployments|replica\w+|statefulsets)$/;
/** The kinds whose annotations are parsed get each of them at full length too. */
const ANNOTATED = /^v1\/(pods|services|ingresses|persistentvolumeclaims|horizontalpodautoscalers)$/;

const pick = seededPick(testSeed);
const wanted = new RegExp(process.env['TROUPE_FIELDS'] ?? '');
const selected = (inputs: readonly Input[]): Input[] => inputs.filter(({ title }) => wanted.test(title));
const oneIn = <T>(count: number, all: readonly T[]): T[] => all.filter(() => pick(count) === 0);
const sampled = <T>(all: readonly T[], short: number): T[] => oneIn(sized({ short, long: 1 }), all);
const report = (text: string) => isLong && process.stderr.write(`${text}\n`);

async function createFixtures({ team }: SharedCluster, roots: readonly Field[]): Promise<void> {
  for (const root of roots.filter(({ path }) => FIXTURES.test(path))) {
    const sample = sampleOf(root) as { spec?: JsonObject };
    const own = sample.spec?.['template'] ? { spec: { ...sample.spec, replicas: 0 } } : sample;
    // Without their own labels, these workloads would adopt the pods of inputs.
    const object = own === sample ? own : JSON.parse(JSON.stringify(own).replaceAll('"app"', '"fixture"'));
    await team.json('POST', root.target.collection, writeCalls(root.target, object, 'x')[0]!.body);
  }
}

/**
 * The first place of a field gets every value, and each further place gets one, mostly in a dry run.
 * Returns the fields in invalid objects.
 */
async function sweepFields(
  sweep: Sweep,
  surroundings: Surroundings,
  fields: readonly Field[],
  seen: Set<string>,
): Promise<string[]> {
  const [small, large, invalid]: [Input[], Input[], string[]] = [[], [], []];
  for (const field of fields) {
    const surrounding = await surroundings.of(field);
    const { refusal } = await surroundings.of(field.parent!);
    if (refusal) invalid.push(`${field.parent!.path}: ${refusal}`);
    // A create drops the status.
    const isFirst = !seen.has(field.identity) && !/^[^.]+\.status\b/.test(field.path);
    if (isFirst) seen.add(field.identity);
    const all = smallInputs(field, surrounding, isLong && !isFirst && pick(5) > 0);
    small.push(...(isFirst && isLong ? all : [all[pick(all.length)]!]));
    if (isCollection(field))
      large.push(...oneIn(isFirst ? sized({ short: 6, long: 1 }) : 100, collectionInputs(field, surrounding)));
    if (field.schema.type === 'string') large.push(...oneIn(isFirst ? 20 : 400, [longestText(field, surrounding)]));
  }
  await sweep.inBatches(selected(small));
  for (const input of selected(large)) await sweep.alone(input);
  return invalid;
}

async function sweepMetadata(
  sweep: Sweep,
  { team }: SharedCluster,
  root: Field,
  keys: readonly string[],
): Promise<void> {
  const inputs: Input[] = [];
  for (const place of sampled(['labels', 'annotations'] as const, 10))
    inputs.push(...(await metadataInputs(team, root, keys, place)));
  const groups = Map.groupBy(ANNOTATED.test(root.path) ? keys : [], (_, index) => Math.floor(index / LONG_KEYS_MAX));
  const long = Object.entries(TEXTS).filter(([, text]) => text.length > 1_000);
  for (const some of sampled([...groups.values()], 50))
    inputs.push(
      ...(await metadataInputs(team, root, some, 'annotations', Object.fromEntries([long[pick(long.length)]!]))),
    );
  await sweep.inBatches(selected(inputs));
}

const onLinux = process.platform === 'linux' ? test : test.skip; // The server's CPU time is read from /proc.

onLinux(
  'after hostile values in all fields and parameters, another namespace deploys, alerts and ships logs',
  async (t) => {
    const cluster = await new SharedCluster().start(t);
    const [sweep, surroundings] = [new Sweep(cluster), new Surroundings(cluster.team)];
    const progress = (done: string) =>
      report(
        `${done}: ${sweep.sent} inputs, ${sweep.failures.length} failures, ${Math.round(cluster.cpuMs() / 1_000)} CPU s so far`,
      );
    const roots = await findWritable(cluster.admin);
    for (const path of ['v1/pods', 'v1/deployments/scale', 'v1/httproutes', 'v1/helmcharts'])
      t.true(
        roots.some((root) => root.path === path),
        path,
      );
    await createFixtures(cluster, roots);

    const [keys, seen, invalid] = [findMetadataKeys(), new Set<string>(), new Array<string>()];
    let fieldCount = 0;
    for (const root of roots) {
      const { refusal } = await surroundings.of(root);
      if (refusal) sweep.failures.push(`${root.path} needs a valid object in samples.ts: ${refusal}`);
      const fields = sampled(fieldsBelow(root), 40);
      fieldCount += fields.length;
      invalid.push(...(await sweepFields(sweep, surroundings, fields, seen)));
      if (!root.target.subresource && !refusal && wanted.test(root.path))
        await sweepMetadata(sweep, cluster, root, keys);
      progress(root.path);
    }
    for (const input of selected([...sampled(secretInputs(), 20), ...sampled([...bodyInputs, ...combinedInputs], 8)]))
      await sweep.alone(input);
    progress('Secrets and bodies');
    await sweep.inBatches(selected(sampled(queryInputs(), 40)));
    progress('query parameters');

    // All accepted objects together would not fit under the memory cap.
    const costs = sweep.costs.toSorted((a, b) => b.cpuMs - a.cpuMs);
    const expensive = costs.map(({ input }) => input).filter((input) => sweep.accepted.has(input));
    const kept = [
      ...expensive.slice(0, sized({ short: 0, long: 10 })),
      ...oneIn(sized({ short: 4, long: 40 }), [...sweep.accepted]),
    ];
    await cluster.merge(`/api/v1/namespaces/${TEAM}/resourcequotas/x`, { spec: { hard: { pods: '150' } } });
    for (const input of kept) await sweep.send(input);
    report(
      `${fieldCount} fields, of which ${invalid.length} have no valid surrounding object; ${keys.length} metadata keys`,
    );
    report(
      `${sweep.accepted.size} inputs accepted, ${kept.length} kept; heap limit ${HEAP_MIB} MiB. The most expensive:`,
    );
    for (const { cpuMs, title } of costs.slice(0, 10)) report(`  ${cpuMs} CPU ms  ${title}`);
    await cluster.serveNeighbour(1);
    await cluster.restart();
    await cluster.serveNeighbour(2);

    t.deepEqual([...sweep.failures, ...cluster.takeLoggedErrors()], []);
    t.true(invalid.length < fieldCount / 3, `extend samples.ts:\n${[...new Set(invalid)].join('\n')}`);
    if (isLong)
      t.deepEqual(
        costs.filter(({ cpuMs }) => cpuMs >= INPUT_CPU_MS_MAX).map(({ title }) => title),
        [],
      );
  },
);
