/** A seeded mutation fuzzer. An input whose outcome is new becomes a sample for further mutations. */
import { SeededRandom } from '../../../simulator/world/seeded-random.js';

export interface Parser {
  readonly samples: readonly (string | Buffer)[];
  /** May return a text that describes the outcome. */
  readonly parse: (input: Buffer) => unknown;
  /** The class of error with which it refuses an input. Any other is a crash. */
  readonly refusal?: new (
    ...args: never[]
  ) => Error;
}

const SAMPLES_MAX = 2_000;
const SAMPLE_BYTES_MAX = 8_192;
const REPEATED_BYTES = 90_000;
const SPECIAL = Buffer.from('\0\x01\x7f\x80\xc0\xff\n\t "\'\\()[]{}*&!|>:-?$#09', 'latin1');

export const cpuSeconds = () => (process.threadCpuUsage().user + process.threadCpuUsage().system) / 1e6;

function mutate(input: Buffer, other: Buffer, random: SeededRandom): Buffer {
  const below = (limit: number) => Math.floor(random.next() * limit);
  const [at, from, length] = [below(input.length + 1), below(other.length), 1 + below(2 ** below(7))];
  const splice = (removed: number, added: Uint8Array) =>
    Buffer.concat([input.subarray(0, at), added, input.subarray(at + removed)]);
  const part = input.subarray(at, at + length);
  // Long and deep inputs find super-linear work and stack overflows.
  if (part.length > 0 && random.chance(0.002))
    return splice(0, Buffer.alloc(REPEATED_BYTES - (REPEATED_BYTES % part.length), part));
  return random.pick([
    () => splice(1, random.bytes(1)),
    () => splice(below(2), Buffer.of(SPECIAL[below(SPECIAL.length)]!)),
    () => splice(length, Buffer.of()),
    () => splice(0, part),
    () => splice(below(2) * length, other.subarray(from, from + length)),
  ])();
}

/** Returns the first crash of each kind, and the input that took the most CPU time. */
export async function fuzz(parser: Parser, seed: number, isDone: (inputs: number) => boolean) {
  const random = new SeededRandom(seed);
  const originals = parser.samples.map((sample) => Buffer.from(sample));
  const samples: Buffer[] = [...originals];
  const outcomes = new Set<string>();
  const crashes = new Map<string, string>();
  let slowest = { seconds: 0, input: '' };
  let inputs = 0;
  for (; !isDone(inputs); inputs++) {
    let input = random.pick(random.chance(0.5) ? originals : samples);
    do input = mutate(input, random.pick(samples), random);
    while (random.chance(0.5));
    const before = cpuSeconds();
    let outcome: unknown;
    try {
      outcome = await parser.parse(input);
    } catch (thrown) {
      const { message, stack = '', constructor: type } = thrown as Error;
      const place = stack.split('\n    at ')[1] ?? '';
      if (type !== parser.refusal && !crashes.has(place)) crashes.set(place, `${stack}\nfor ${describe(input)}`);
      outcome = message;
    }
    const seconds = cpuSeconds() - before;
    if (seconds > slowest.seconds) slowest = { seconds, input: describe(input) };
    const kind = typeof outcome === 'string' ? outcome.slice(0, 100).replace(/\d+|["'`\n].*/gs, '') : '';
    if (outcomes.has(kind) || samples.length >= SAMPLES_MAX || input.length > SAMPLE_BYTES_MAX) continue;
    outcomes.add(kind);
    samples.push(input);
  }
  return { inputs, outcomes: outcomes.size, crashes: [...crashes.values()], slowest };
}

const describe = (input: Buffer) =>
  JSON.stringify(
    input.toString('latin1').replace(/(.{1,64}?)\1{50,}/gs, (all, part) => `«${part}»×${all.length / part.length}`),
  );
