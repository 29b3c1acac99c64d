/** The top-level keys of a Compose file. */
import { childOf, entriesOf, isMapping, itemsOf, reject, textOf, type Tree, withEntries } from '../text/tree.js';
import { fields, labels, listOf, mapOf, namedMapOf, orOnly, orSingle, texts } from './collections.js';
import { anyFlag, anyText, anyTextOrNumber, composeFile, flag, integer, path, text } from './scalars.js';
import { service } from './service.js';
import { absolutePath, anything, refined, type Shape, type Source, withShortSyntax } from './shape.js';

/** The deprecated `external: { name: NAME }`. */
function expandExternal(tree: Tree, source: Source): Tree {
  const external = childOf(tree, 'external');
  if (!external || !isMapping(external)) return tree;
  const name = childOf(fields({ name: text }).read(external, source), 'name');
  const own = childOf(tree, 'name');
  if (name && own && name.value !== own.value) reject(name, 'conflicts with "name": use only "name"');
  if (name) source.warn(`${name.at.key} is deprecated: set "name" and "external: true"`, name.at);
  return withEntries(tree, [
    ['external', { ...external, value: true }],
    ['name', name ?? own],
  ]);
}

/** A network, volume, secret or config. Without any keys, it has the defaults. */
function resource(shapes: Readonly<Record<string, Shape>>, defaults = {}): Shape {
  const shape = withShortSyntax(
    fields({ name: text, external: flag, labels, ...shapes }, { defaults }),
    expandExternal,
  );
  return {
    ...shape,
    finish: (tree, reporter) => shape.finish(tree.value === null ? withEntries(tree, []) : tree, reporter),
  };
}

const driver = { driver: text, driver_opts: mapOf(anyTextOrNumber) };

const pool = fields({ subnet: text, ip_range: text, gateway: text, aux_addresses: mapOf(anyText) });

/** Pools with the same subnet are merged. */
const pools: Shape = {
  ...listOf(pool),
  merge(base, over) {
    const subnetOf = (item: Tree) => textOf(childOf(item, 'subnet'));
    const merged = new Map(itemsOf(base).map((item) => [subnetOf(item), item]));
    for (const item of itemsOf(over)) {
      const earlier = merged.get(subnetOf(item));
      merged.set(subnetOf(item), earlier ? pool.merge!(earlier, item) : item);
    }
    return { ...base, value: [...merged.values()] };
  },
};

const network = resource(
  {
    ...driver,
    ipam: fields({ driver: text, config: pools, options: mapOf(anyText) }),
    internal: flag,
    enable_ipv4: anyFlag,
    enable_ipv6: anyFlag,
    attachable: flag,
  },
  { ipam: {} },
);

/** The device of a local volume that binds a directory is a path like any other. */
function withAbsoluteDevice(tree: Tree, source: Source): Tree {
  const options = childOf(tree, 'driver_opts');
  const device = childOf(options, 'device');
  if (!options || !device || textOf(childOf(tree, 'driver')) !== 'local' || textOf(childOf(options, 'o')) !== 'bind')
    return tree;
  const absolute = { ...device, value: absolutePath(textOf(device), source) };
  return withEntries(tree, [['driver_opts', withEntries(options, [['device', absolute]])]]);
}

const volume = refined(withShortSyntax(resource(driver), withAbsoluteDevice), (tree) => {
  const conflict = [...entriesOf(tree)].find(([key]) => !/^(name$|external$|x-)/.test(key));
  return conflict && childOf(tree, 'external') ? reject(conflict[1], 'cannot be combined with "external"') : tree;
});

/** A secret or a config, which has exactly one source. */
function fileObject(sources: Readonly<Record<string, Shape>>, others: Readonly<Record<string, Shape>>): Shape {
  const shape = resource({ ...sources, ...others, template_driver: text });
  const names = Object.keys(sources);
  return {
    ...shape,
    finish(tree, reporter) {
      const given = names.filter((name) => childOf(tree, name));
      const finished = shape.finish(tree, reporter);
      if (given.length > 1) reject(tree, `${given.join(' and ')} cannot be combined`);
      if (given.length === 0 && !childOf(finished, 'external') && !childOf(finished, 'driver'))
        reject(tree, `needs one of ${names.join(', ')} or "external: true"`);
      return finished;
    },
  };
}

export const topLevel = fields({
  version: refined(anyText, () => undefined),
  name: text,
  include: anything,
  services: namedMapOf(service),
  networks: mapOf(network),
  volumes: namedMapOf(volume),
  secrets: namedMapOf(fileObject({ file: path, environment: text }, driver)),
  configs: namedMapOf(fileObject({ file: path, environment: text, content: text }, {})),
  models: mapOf(
    fields({ name: text, model: text, context_size: integer, runtime_flags: texts }, { required: ['model'] }),
  ),
});

export const includes = listOf(
  orOnly(
    'path',
    fields(
      { path: orSingle(listOf(composeFile)), env_file: orSingle(listOf(path)), project_directory: path },
      { required: ['path'] },
    ),
  ),
);
