/** containerd limits a label to 4,096 bytes, so longer ones are stored as annotations. Pure. */
import type { Labels } from '../containers/identity.js';

const LABEL_BYTES_MAX = 4_096;
const PREFIX = 'label.';

export function splitLabels(all: Labels): { readonly labels: Labels; readonly annotations: Labels } {
  const isLong = ([name, value]: [string, string]) => Buffer.byteLength(name + value) > LABEL_BYTES_MAX;
  const entries = Object.entries(all);
  return {
    labels: Object.fromEntries(entries.filter((entry) => !isLong(entry))),
    annotations: Object.fromEntries(entries.filter(isLong).map(([name, value]) => [PREFIX + name, value])),
  };
}

export function joinLabels({
  labels,
  annotations = {},
}: {
  readonly labels?: Labels | undefined;
  readonly annotations?: Labels | undefined;
}): Labels {
  const long = Object.entries(annotations).filter(([name]) => name.startsWith(PREFIX));
  return { ...labels, ...Object.fromEntries(long.map(([name, value]) => [name.slice(PREFIX.length), value])) };
}
