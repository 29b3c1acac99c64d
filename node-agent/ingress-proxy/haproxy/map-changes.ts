/** Computes the runtime API commands that update the maps of a running HAProxy. */
import { mapLines } from './proxy-files.js';
import { PAYLOAD_BYTES_MAX, type RuntimeCommand } from './runtime-command.js';

type TextMap = ReadonlyMap<string, string>;
/** File, before, after. */
type MapChange = readonly [string, TextMap, TextMap];

/** A placeholder for the version that the last `prepare map` created. */
export const NEWEST = '@newest';

/** Suffix-matching maps are searched in order, so they can only be replaced as a whole. */
const ORDERED = /any\.map$/;
/** The map of hostnames, whose rules are in the other maps. */
const NAMES = /\.host\.map$/;
/** Up to this many keys are updated individually, so adding a host costs the same however many there are. */
const SINGLE_KEYS_MAX = 100;
/** Only these characters are safe to use unescaped in a command. */
const isPlain = (key: string): boolean => /^[\w./*?|:-]+$/.test(key);

/** A host is added after its rules and removed before them, so that no request sees a partial update. */
export function mapsChange(changes: readonly MapChange[]): RuntimeCommand[] {
  const differing = changes.filter(([, before, after]) => !isSame(before, after));
  const singles = differing.map((change) => singleKeys(change));
  if (!singles.every((single) => single !== undefined)) return differing.flatMap(replaceMap);
  const isNames = ({ file }: SingleKeys) => NAMES.test(file);
  const [names, others] = [singles.filter(isNames), singles.filter((single) => !isNames(single))];
  return [...[...others, ...names].flatMap(({ come }) => come), ...[...names, ...others].flatMap(({ gone }) => gone)];
}

function isSame(before: TextMap, after: TextMap): boolean {
  const [previous, other] = [[...before], [...after]];
  return (
    previous.length === other.length &&
    previous.every(([key, value], i) => key === other[i]![0] && value === other[i]![1])
  );
}

interface SingleKeys {
  readonly file: string;
  readonly come: readonly RuntimeCommand[];
  readonly gone: readonly RuntimeCommand[];
}

/** Returns undefined if the whole map must be replaced. */
function singleKeys([file, before, after]: MapChange): SingleKeys | undefined {
  if (ORDERED.test(file)) return undefined;
  const [added, others] = [
    [...after].filter(([key]) => !before.has(key)),
    [...after].filter(([key]) => before.has(key)),
  ];
  const changed = others.filter(([key, value]) => before.get(key) !== value);
  const gone = [...before.keys()].filter((key) => !after.has(key));
  const named = [...changed.flat(), ...gone];
  if (added.length + named.length > SINGLE_KEYS_MAX || !named.every(isPlain)) return undefined;
  return {
    file,
    come: [
      ...chunksOf(mapLines(new Map(added))).map((payload) => ({ text: `add map ${file}`, payload })),
      ...changed.map(([key, value]) => ({ text: `set map ${file} ${key} ${value}` })),
    ],
    gone: gone.map((key) => ({ text: `del map ${file} ${key}` })),
  };
}

/** Replaces the map atomically. */
const replaceMap = ([file, , after]: MapChange): RuntimeCommand[] => [
  { text: `prepare map ${file}` },
  ...chunksOf(mapLines(after)).map((payload) => ({ text: `add map ${NEWEST} ${file}`, payload })),
  { text: `commit map ${NEWEST} ${file}` },
];

function chunksOf(lines: readonly string[]): string[] {
  const chunks: string[] = [];
  let [chunk, bytes] = ['', 0];
  for (const line of lines) {
    const more = Buffer.byteLength(line) + 1;
    if (bytes + more > PAYLOAD_BYTES_MAX && chunk) {
      chunks.push(chunk);
      [chunk, bytes] = ['', 0];
    }
    chunk += `${line}\n`;
    bytes += more;
  }
  return chunk ? [...chunks, chunk] : chunks;
}
