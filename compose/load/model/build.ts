/** A service's `build` and `develop` sections, and its lifecycle hooks. */
import { childOf, entriesOf, mapEntries, reject, textOf, type Tree } from '../text/tree.js';
import { fields, labels, listOf, orOnly, orSingle, pairs, texts, textSet, withDefaults } from './collections.js';
import { extraHosts, ulimits } from './host-settings.js';
import { buildSecrets } from './mounts.js';
import { anyScalarAsText, anyText, bytes, command, flag, oneOf, path, text } from './scalars.js';
import { absolutePath, optional, refined, type Shape, type Source, unlessEmpty } from './shape.js';

const REMOTE_CONTEXT = /^([a-z][\w+-]*:\/\/|git@|github\.com\/|service:)/;

const toContext = (tree: Tree, source: Source): Tree =>
  typeof tree.value !== 'string' || REMOTE_CONTEXT.test(tree.value)
    ? tree
    : { ...tree, value: absolutePath(tree.value, source) };

const context: Shape = { ...anyText, read: (tree, source) => toContext(anyText.read(tree, source), source) };
const contexts: Shape = {
  ...labels,
  read: (tree, source) => mapEntries(labels.read(tree, source), (child) => toContext(child, source)),
};

/** Becomes a list of `ID` or `ID=PATH`. */
const ssh: Shape = refined(
  {
    ...labels,
    read: (tree, source) =>
      mapEntries(labels.read(tree, source), (key) =>
        textOf(key) ? { ...key, value: absolutePath(textOf(key), source) } : key,
      ),
  },
  (tree) => ({
    ...tree,
    value: [...entriesOf(tree)].map(([id, key]) => ({ ...key, value: key.value ? `${id}=${textOf(key)}` : id })),
  }),
);

const buildFields = fields({
  context,
  dockerfile: text,
  dockerfile_inline: text,
  entitlements: texts,
  args: pairs(null),
  ssh,
  labels,
  cache_from: texts,
  cache_to: texts,
  no_cache: flag,
  no_cache_filter: orSingle(texts),
  additional_contexts: contexts,
  network: text,
  provenance: unlessEmpty(anyScalarAsText),
  sbom: unlessEmpty(anyScalarAsText),
  pull: flag,
  target: text,
  shm_size: bytes,
  extra_hosts: extraHosts,
  isolation: text,
  privileged: flag,
  secrets: buildSecrets,
  tags: textSet,
  ulimits,
  platforms: texts,
});

export const build = refined(orOnly('context', buildFields), (tree) => {
  const inline = childOf(tree, 'dockerfile_inline');
  if (inline && childOf(tree, 'dockerfile')) reject(inline, 'cannot be combined with "dockerfile"');
  return inline ? tree : withDefaults(tree, { dockerfile: 'Dockerfile' });
});

const hookFields = { command, user: text, privileged: flag, working_dir: text, environment: pairs(null) };
export const hook = fields(hookFields, { required: ['command'] });
export const preStartHook = fields({ ...hookFields, image: text, per_replica: flag });

const watchRule = fields(
  {
    path,
    action: oneOf('rebuild', 'sync', 'restart', 'sync+restart', 'sync+exec'),
    target: text,
    ignore: orSingle(texts),
    include: orSingle(texts),
    exec: hook,
    initial_sync: flag,
  },
  { required: ['path', 'action'] },
);

export const develop = optional(fields({ watch: listOf(watchRule) }));
