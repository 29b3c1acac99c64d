/** How the maps of a running HAProxy become others. Pure. */
import { mapLines } from './proxy-files.js';
import { PAYLOAD_BYTES_MAX, type RuntimeCommand } from './runtime-command.js';

type TextMap = ReadonlyMap<string, string>;
/** File, before, after. */
type MapChange = readonly [string, TextMap, TextMap];

/** Stands for the version that the last `prepare map` has made. */
export const NEWEST = '@newest';

/** Whoever looks for the end of a name tries one key after another. */
const ORDERED = /any\.map$/;
/** It names hosts, for which other maps have rules. */
const NAMES = /\.host\.map$/;
/** Few keys are changed one by one, so a new host costs the same however many there are. */
const SINGLE_KEYS_MAX = 100;
/** In a command's own text nothing else would be sure to mean itself. */
const isPlain = (key: string): boolean => /^[\w./*?|:-]+$/.test(key);

/** A host is there only while its rules are, so that no request meets a half. */
export function mapsChange(changes: readonly MapChange[]): RuntimeCommand[] {
  const differing = changes.filter(([, before, after]) => !isSame(before, after));
  const singles = differing.map((change) => singleKeys(change));
  if (!singles.every((one) => one !== undefined)) return differing.flatMap(wholeMap);
  const isNames = ({ file }: SingleKeys) => NAMES.test(file);
  const [names, others] = [singles.filter(isNames), singles.filter((one) => !isNames(one))];
  return [...[...others, ...names].flatMap(({ come }) => come), ...[...names, ...others].flatMap(({ gone }) => gone)];
}

function isSame(before: TextMap, after: TextMap): boolean {
  const [one, other] = [[...before], [...after]];
  return one.length === other.length && one.every(([key, value], i) => key === other[i]![0] && value === other[i]![1]);
}

interface SingleKeys {
  readonly file: string;
  readonly come: readonly RuntimeCommand[];
  readonly gone: readonly RuntimeCommand[];
}

/** Undefined where only the whole map will do. */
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

/** At once. */
const wholeMap = ([file, , after]: MapChange): RuntimeCommand[] => [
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
