/**
 * Runs one verb at a time against the same ConfigMaps, over one HTTP/2 connection with a fixed number of requests in
 * flight.
 */
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { CONFIG_MAP_BYTES, pathOf } from './bodies.js';
import { H2Connection, type StreamListener } from './h2-connection.js';

export type Verb = 'get' | 'update' | 'apply' | 'list';

export interface VerbRun {
  readonly target: Target;
  readonly verb: Verb;
  readonly measuredMs: number;
  /** Stops after this many requests, even if time remains. */
  readonly countMax?: number;
  /** The request path for `list`. */
  readonly path?: string;
}

export interface VerbResult {
  readonly count: number;
  readonly perSecond: number;
  readonly failed: number;
}

const objects = 256;
const inFlight: Readonly<Record<Verb, number>> = { get: 64, update: 64, apply: 64, list: 1 };
const filler = 'x'.repeat(CONFIG_MAP_BYTES - 300);
const STATUS = Buffer.from('{"kind":"Status"');

answerParent(async ({ target, verb, measuredMs, countMax = Infinity, path = '' }: VerbRun): Promise<VerbResult> => {
  const connection = await H2Connection.open(target, verb === 'apply' ? 'application/apply-patch+yaml' : undefined);
  const ask = (i: number, listener: StreamListener) => {
    const name = `verb-${i % objects}`;
    const at = `${pathOf.configmap}/${name}`;
    if (verb === 'list') connection.get(path, listener);
    else if (verb === 'get') connection.get(at, listener);
    else if (verb === 'update') connection.put(at, bodyOf(name, i), listener);
    else connection.patch(`${at}?fieldManager=bench&force=true`, bodyOf(name, i), listener);
  };
  const result = await measured(ask, inFlight[verb], measuredMs, countMax);
  connection.close();
  return result;
});

async function measured(
  ask: (i: number, listener: StreamListener) => void,
  atOnce: number,
  measuredMs: number,
  countMax: number,
): Promise<VerbResult> {
  const from = performance.now();
  let [count, failed, sent] = [0, 0, 0];
  const one = (done: () => void) => {
    let isFirst = true;
    ask(sent++, {
      data(bytes) {
        if (isFirst && bytes.subarray(0, STATUS.length).equals(STATUS)) failed++;
        isFirst = false;
      },
      end() {
        count++;
        if (sent < countMax && performance.now() < from + measuredMs) one(done);
        else done();
      },
    });
  };
  await Promise.all(Array.from({ length: atOnce }, () => new Promise<void>((resolve) => one(resolve))));
  return { count, perSecond: (count / (performance.now() - from)) * 1000, failed };
}

const bodyOf = (name: string, count: number): Buffer =>
  Buffer.from(
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, namespace: 'default', labels: { app: 'bench' } },
      data: { count: String(count), filler },
    }),
  );
