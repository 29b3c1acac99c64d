/** What a service mounts: `volumes`, `devices`, `secrets` and `configs`, with their short syntaxes. */
import { posix } from 'node:path';
import { childOf, quote, reject, textOf, type Tree, treeOf, withEntries } from '../text/tree.js';
import { fields, labels, listOf, orOnly, withDefaults } from './collections.js';
import { anyFlag, anyTextOrNumber, bytes, count, fileMode, flag, oneOf, text } from './scalars.js';
import { absolutePath, refined, type Shape, type Source, withShortSyntax } from './shape.js';

const field = (item: Tree, key: string): string => textOf(childOf(item, key));
const cleanPath = (path: string): string => posix.normalize(path).replace(/(?<=.)\/$/, '');

const mount = fields(
  {
    type: oneOf('bind', 'volume', 'tmpfs', 'cluster', 'npipe', 'image'),
    source: text,
    target: refined(text, (tree) => ({ ...tree, value: cleanPath(textOf(tree)) })),
    read_only: flag,
    consistency: text,
    bind: fields({
      propagation: text,
      create_host_path: refined(anyFlag, (tree) => (tree.value ? undefined : tree)),
      recursive: oneOf('enabled', 'disabled', 'writable', 'readonly'),
      selinux: oneOf('z', 'Z'),
    }),
    volume: fields({ labels, nocopy: flag, subpath: text }),
    tmpfs: fields({ size: bytes, mode: count }),
    image: fields({ subpath: text }),
  },
  { required: ['type', 'target'] },
);

export const volumes = listOf(
  withShortSyntax(mount, (tree, source) =>
    withAbsoluteSource(typeof tree.value === 'string' ? expandMount(tree) : tree, source),
  ),
  { identity: (item) => cleanPath(field(item, 'target')) },
);

const WINDOWS_PATH = /^(\p{L}:[\\/]|\\\\)/u;

function withAbsoluteSource(long: Tree, source: Source): Tree {
  if (field(long, 'type') !== 'bind') return long;
  const written = childOf(long, 'source') ?? reject(long, 'a bind mount needs a "source"');
  if (typeof written.value !== 'string' || WINDOWS_PATH.test(written.value)) return long;
  return withEntries(long, [['source', { ...written, value: absolutePath(written.value, source) }]]);
}

/** `[SOURCE:]TARGET[:OPTIONS]`. As in Compose, a single letter before a colon is a Windows drive on every platform. */
function expandMount(tree: Tree): Tree {
  const spec = textOf(tree);
  if (spec.length <= 2 && spec !== '') return treeOf({ type: 'volume', target: spec }, tree.at);
  const parts = spec.split(/(?<!(?:^|:)\p{L}):/u);
  if (parts.includes('')) reject(tree, `invalid volume ${quote(spec)}: a part is empty; is a variable not set?`);
  if (parts.length > 3) reject(tree, `invalid volume ${quote(spec)}: too many colons`);
  const [source = '', target, written = ''] = parts;
  if (target === undefined) return treeOf({ type: 'volume', target: source, volume: {} }, tree.at);
  const options = written.split(',');
  const last = (pattern: RegExp) => options.findLast((option) => pattern.test(option));
  const isPath = /^([./~]|\\\\|\p{L}:)/u.test(source);
  const bind = { propagation: last(/^r?(private|shared|slave)$/), selinux: last(/^[zZ]$/) };
  const nocopy = options.includes('nocopy') || undefined;
  const long = {
    type: isPath ? 'bind' : 'volume',
    source,
    target,
    read_only: last(/^r[ow]$/) === 'ro',
    bind: isPath || bind.propagation || bind.selinux ? bind : undefined,
    volume: !isPath || nocopy ? { nocopy } : undefined,
  };
  return treeOf(long, tree.at);
}

/** `SOURCE[:TARGET[:PERMISSIONS]]` */
function expandDevice(tree: Tree): Tree {
  if (typeof tree.value !== 'string') return tree;
  const [source = '', target, permissions = 'rwm', ...more] = tree.value.split(':');
  if (more.length > 0) reject(tree, `invalid device ${quote(tree.value)}: too many colons`);
  return treeOf({ source, target: target || source, permissions }, tree.at);
}

export const devices = listOf(
  withShortSyntax(fields({ source: text, target: text, permissions: text }, { required: ['source'] }), expandDevice),
  { identity: (item) => field(item, 'target') || field(item, 'source') },
);

const reference = orOnly('source', fields({ source: text, target: text, uid: text, gid: text, mode: fileMode }));
const targetBelow = (directory: string) => (item: Tree) =>
  field(item, 'target') || `${directory}/${field(item, 'source')}`;
const secretTarget = targetBelow('/run/secrets');

export const buildSecrets: Shape = listOf(reference);
export const configs = listOf(reference, { identity: targetBelow('') });
export const secrets = listOf(
  refined(reference, (tree) => withDefaults(tree, { target: secretTarget(tree) })),
  { identity: secretTarget },
);
export const expose = listOf(anyTextOrNumber, { identity: textOf });
