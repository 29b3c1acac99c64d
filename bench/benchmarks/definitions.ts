/**
 * Measures the cost of 100 CRDs: the time to create them, the time until they are discoverable, and the throughput of
 * other requests compared with a server without CRDs.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { median } from '../harness/distribution.js';
import { memoryOf } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { pathOf } from '../load/bodies.js';
import type { CreateResult, CreateRun } from '../load/create-load.js';
import { definitionGroup, definitionOf } from '../load/definitions.js';
import type { FillRun } from '../load/fill.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf, post } from '../load/request.js';
import type { Verb, VerbResult, VerbRun } from '../load/verb-load.js';
import type { WatchMessage, WatchResult } from '../load/watch-load.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const definitions = 100;
const pods = 5_000;
const watchers = 1_000;
const measuredMs = 3_000;
const asked = ['create', 'update', 'apply', 'get', 'list', 'watch'] as const;
type Asked = (typeof asked)[number];
type Rates = Readonly<Record<Asked, number[]>>;

const titles: Readonly<Record<Asked, string>> = {
  create: 'ConfigMap creates',
  update: 'Updates',
  apply: 'Server-side applies',
  get: 'Gets',
  list: `Lists of ${pods} pods`,
  watch: `Events delivered to ${watchers} watchers`,
};

interface Side {
  readonly troupe: TroupeServer;
  readonly rates: Rates;
}

/** Alternates between two servers: one with the CRDs and one without. */
export async function manyDefinitions(say: (text: string) => void): Promise<readonly Figure[]> {
  const none: Side = { troupe: await TroupeServer.start(), rates: noRates() };
  const all: Side = { troupe: await TroupeServer.start(), rates: noRates() };
  const programs = {
    create: Subprocess.start('load/create-load'),
    verb: Subprocess.start('load/verb-load'),
    watch: Subprocess.start('load/watch-load'),
  };
  try {
    const weight = memoryOf(all.troupe.pid).pssMb;
    const { createdMs, discoveredMs } = await defined(all.troupe);
    const heavier = memoryOf(all.troupe.pid).pssMb - weight;
    say(
      `${definitions} CRDs: created in ${ms(createdMs)}, discoverable ${ms(discoveredMs)} later, ${Math.round(heavier)} MB`,
    );
    for (const { troupe } of [none, all]) await filled(troupe);
    for (let round = -1; round < rounds; round++) {
      // The first round is a warm-up.
      for (const side of round % 2 === 0 ? [none, all] : [all, none]) await measure(side, programs, round < 0);
      if (round >= 0)
        say(
          `round ${round + 1}: ${asked.map((name) => `${name} ${Math.round(all.rates[name].at(-1)!)} (${Math.round(none.rates[name].at(-1)!)})`).join(', ')} /s`,
        );
    }
    return [
      {
        name: `Time to create ${definitions} CRDs`,
        value: ms(createdMs),
        note: `created sequentially; they add ${Math.round(heavier)} MB of memory`,
      },
      {
        name: `Time until the last of ${definitions} CRDs is discoverable`,
        value: ms(discoveredMs),
        note: 'in discovery and OpenAPI',
      },
      ...asked.map((name) => ({
        name: `${titles[name]}, with ${definitions} CRDs installed`,
        value: perSecond(median(all.rates[name])),
        limit: `${perSecond(median(none.rates[name]))} (no CRDs)`,
        ratio: median(all.rates[name].map((rate, i) => rate / none.rates[name][i]!)),
      })),
    ];
  } finally {
    await Promise.all([...Object.values(programs), none.troupe, all.troupe].map((program) => program.stop()));
  }
}

const noRates = (): Rates => ({ create: [], update: [], apply: [], get: [], list: [], watch: [] });

async function defined({ target }: TroupeServer): Promise<{ createdMs: number; discoveredMs: number }> {
  const connection = await H2Connection.open(target);
  const startedAt = performance.now();
  for (let i = 0; i < definitions; i++)
    await post(connection, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definitionOf(i));
  const createdAt = performance.now();
  const exists = async () => {
    const { resources = [] } = (await answerOf(connection, `/apis/${definitionGroup}/v1`).catch(() => ({}))) as {
      resources?: { kind: string }[];
    };
    if (!resources.some(({ kind }) => kind === `Thing${definitions - 1}`)) return false;
    const { components } = (await answerOf(connection, `/openapi/v3/apis/${definitionGroup}/v1`)) as {
      components: { schemas: object };
    };
    return Object.keys(components.schemas).some((name) => name.endsWith(`.Thing${definitions - 1}`));
  };
  while (!(await exists())) await pause(10);
  const discoveredMs = performance.now() - createdAt;
  connection.close();
  return { createdMs: createdAt - startedAt, discoveredMs };
}

async function filled({ target }: TroupeServer): Promise<void> {
  const fill = Subprocess.start('load/fill');
  await fill.ask({ target, objects: pods, kind: 'pod' } satisfies FillRun);
  await fill.stop();
}

async function measure(
  { troupe: { target }, rates }: Side,
  programs: Readonly<Record<'create' | 'verb' | 'watch', Subprocess>>,
  isWarmUp: boolean,
): Promise<void> {
  const took = async (name: Asked, rate: Promise<number>) => {
    const value = await rate;
    if (!isWarmUp) rates[name].push(value);
  };
  const create: CreateRun = { target, kind: 'configmap', inFlight: 64, warmUpCount: 0, measuredMs };
  await took(
    'create',
    programs.create.ask<CreateResult>(create).then(({ perSecond: rate }) => rate),
  );
  // Apply runs first because it creates the objects that the other verbs read and update.
  for (const verb of ['apply', 'update', 'get', 'list'] as const) await took(verb, rateOf(programs.verb, target, verb));
  const tell = (message: WatchMessage) => programs.watch.ask<WatchResult>(message);
  // Watch from the current resourceVersion. Otherwise each watcher first receives all existing objects.
  const path = `${pathOf.configmap}?watch=1&resourceVersion=${await newest(target)}`;
  await tell({ do: 'open', target, protocol: 'h2', watchers, path });
  const writing = programs.create.ask({ ...create, inFlight: 16 });
  await took(
    'watch',
    tell({ do: 'measure', measuredMs }).then(({ deliveries, measuredMs: tookMs }) => (deliveries / tookMs) * 1000),
  );
  await writing;
  await tell({ do: 'close' });
}

async function newest(target: VerbRun['target']): Promise<string> {
  const connection = await H2Connection.open(target);
  const list = (await answerOf(connection, `${pathOf.configmap}?limit=1`)) as {
    metadata: { resourceVersion: string };
  };
  connection.close();
  return list.metadata.resourceVersion;
}

async function rateOf(program: Subprocess, target: VerbRun['target'], verb: Verb): Promise<number> {
  const { perSecond: rate, failed } = await program.ask<VerbResult>({
    target,
    verb,
    measuredMs,
    path: pathOf.pod,
  } satisfies VerbRun);
  if (failed > 0) throw new Error(`${failed} ${verb} requests were rejected`);
  return rate;
}
