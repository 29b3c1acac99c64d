/**
 * Preloaded with `node --import`, it plants defects in the bundle or the compiler's output while they are loaded. An
 * object triggers one with the label `defect: PLACE.KIND`, and a request with that text in its query.
 */
import { registerHooks } from 'node:module';

const kept: unknown[] = [];

function spin(cpuMs: number): void {
  const end = process.threadCpuUsage().user + cpuMs * 1_000;
  while (process.threadCpuUsage().user < end) for (let i = 0; i < 1e6; i++) Math.sqrt(i);
}

const kinds: Record<string, () => unknown> = {
  loop: () => spin(Number.POSITIVE_INFINITY),
  /** Legitimate, though expensive. */
  slow: () => spin(700),
  pattern: () => new RegExp(`^${'a*'.repeat(40)}$`).test(`${'a'.repeat(80)}b`),
  async microtasks() {
    for (;;) await Promise.resolve();
  },
  throw: () => void Promise.reject(new Error('planted')),
  exception() {
    throw new Error('planted');
  },
  /** The agent takes one short step after another. */
  steps: () => 'again',
  /** Ends as the kernel ends a process that takes too much memory. */
  memory() {
    for (let i = 0; i < 30; i++, spin(50)) kept.push(Array(2_000_000).fill(0));
    process.kill(process.pid, 'SIGKILL');
  },
};

Object.assign(globalThis, {
  defect(place: string, subject: unknown) {
    const kind = new RegExp(`\\b${place}\\.(\\w+)`).exec(JSON.stringify(subject) ?? '')?.[1];
    return kind && kinds[kind]?.();
  },
});

/** The code to insert after each match. */
const places: readonly [RegExp, string][] = [
  [
    /async reconcile\((\w+), ?\w+\) ?\{(?=\s*\w+ deployment\d* ?= ?this.#deployments)/,
    `await new Promise(setImmediate); await defect('controller', this.#deployments.get($1)?.metadata.labels);`,
  ],
  [/#project\(\w+, ?(\w+), ?\w+ ?= ?\w+\) ?\{[\s\S]{1,400}?throw refusal\d*;/, `defect('view', $1.labels);`],
  [/function findOffers\(\w+, ?(\w+), ?\w+\) ?\{/, `defect('bidder', $1.request.images);`],
  [/async function violationsOf\d*\((policy\d*),[^)]*\) ?\{/, `defect('policy', $1.metadata.labels);`],
  [/async function listProblems\((\w+)\) ?\{/, `defect('request', $1.request.target);`],
  [
    /#advance\(\) ?\{(?=[^}]{0,30}this.#pod\b)/,
    `if (defect('agent', this.#pod.metadata.labels) === 'again') this.wake();`,
  ],
];

const build = new URL('../../../', import.meta.url).href;

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.startsWith(build)) return loaded;
    const source = Buffer.from(loaded.source as Uint8Array).toString();
    return { ...loaded, source: places.reduce((text, [place, code]) => text.replace(place, `$&${code}`), source) };
  },
});
