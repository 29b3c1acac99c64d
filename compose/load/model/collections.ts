/** The shapes of mappings and lists. */
import {
  childOf,
  entriesOf,
  isList,
  isMapping,
  itemsOf,
  type Literal,
  mapEntries,
  quote,
  reject,
  textOf,
  type Tree,
  treeOf,
  withEntries,
} from '../text/tree.js';
import { anyScalarAsText, anyText } from './scalars.js';
import {
  anything,
  appendNew,
  mergeWith,
  readWith,
  rejectType,
  replace,
  type Shape,
  unlessEmpty,
  withShortSyntax,
} from './shape.js';
import { suggestKey } from './suggest-key.js';

function mapping(shapeOf: (key: string, child: Tree) => Shape): Shape {
  const check = (tree: Tree) => (isMapping(tree) ? tree : rejectType(tree, 'a mapping'));
  return {
    read: (tree, source) =>
      mapEntries(check(tree), (child, key) =>
        child.tag === 'reset' ? child : readWith(shapeOf(key, child), child, source),
      ),
    merge: (base, over) =>
      withEntries(
        base,
        [...entriesOf(over)].map(([key, child]) => [
          key,
          child.tag ? child : mergeWith(shapeOf(key, child), childOf(base, key), child),
        ]),
      ),
    finish: (tree, reporter) => mapEntries(check(tree), (child, key) => shapeOf(key, child).finish(child, reporter)),
  };
}

interface FieldRules {
  readonly required?: readonly string[];
  readonly defaults?: Readonly<Record<string, Literal>>;
}

/** A mapping with known keys, and any that start with `x-`. */
export function fields(
  shapes: Readonly<Record<string, Shape>>,
  { required = [], defaults = {} }: FieldRules = {},
): Shape {
  const shape = mapping((key, child) => {
    if (Object.hasOwn(shapes, key)) return shapes[key]!;
    return key.startsWith('x-')
      ? anything
      : reject(child, `unknown key${suggestKey(key, Object.keys(shapes), child.at.key)}`);
  });
  return {
    ...shape,
    finish(tree, reporter) {
      const finished = shape.finish(tree, reporter)!;
      for (const key of required) if (!childOf(tree, key)) reject(tree, `the key "${key}" is required`);
      return withDefaults(finished, defaults);
    },
  };
}

export const withDefaults = (tree: Tree, defaults: Readonly<Record<string, Literal>>): Tree =>
  withEntries(
    tree,
    Object.entries(defaults).map(([key, value]) => [key, childOf(tree, key) ?? treeOf(value, tree.at)]),
  );

/** A mapping whose keys the user chooses. */
export const mapOf = (value: Shape): Shape => unlessEmpty(mapping(() => value));

/** A mapping from the names of services, volumes and the like. */
export const namedMapOf = (value: Shape): Shape =>
  unlessEmpty(
    mapping((key, child) =>
      /^[\w.-]+$/.test(key) ? value : reject(child, 'a name may contain only letters, digits, ".", "_" and "-"'),
    ),
  );

interface ListRules {
  /** An item replaces an earlier one that has the same identity, in its place. */
  readonly identity?: (item: Tree) => string;
  /** Equal items within one file are an error. */
  readonly rejectsDuplicates?: boolean;
}

/** Later files append the items that the list lacks. */
export function listOf(item: Shape, { identity, rejectsDuplicates }: ListRules = {}): Shape {
  const check = (tree: Tree) => (isList(tree) ? itemsOf(tree) : rejectType(tree, 'a list'));
  const distinct = (items: readonly Tree[]) =>
    identity ? [...new Map(items.map((each) => [identity(each), each])).values()] : items;
  return unlessEmpty({
    read: (tree, source) => ({ ...tree, value: distinct(check(tree).map((each) => readWith(item, each, source))) }),
    merge: (base, over) => ({ ...base, value: distinct(appendNew(base, over)) }),
    finish(tree, reporter) {
      const items = check(tree).flatMap((each) => item.finish(each, reporter) ?? []);
      const seen = new Set<string>();
      for (const each of rejectsDuplicates ? items : []) {
        if (seen.has(textOf(each))) reject(each, `${quote(textOf(each))} is listed twice`);
        seen.add(textOf(each));
      }
      return { ...tree, value: items };
    },
  });
}

export const texts = listOf(anyText);
export const uniqueTexts = listOf(anyText, { rejectsDuplicates: true });
/** Of several `name=value` items with the same name, the last one counts. */
export const textSet = listOf(anyText, { identity: (item) => textOf(item).split('=', 1)[0]! });

/** Allows a string in place of a list with one item. */
export const orSingle = (list: Shape): Shape =>
  withShortSyntax(list, (tree) => (typeof tree.value === 'string' ? { ...tree, value: [tree] } : tree));

/** Allows a list of strings in place of a mapping. `entryOf` turns one string into a key and its value. */
export const orList = (map: Shape, entryOf: (text: string) => readonly [string, Literal]): Shape =>
  withShortSyntax(map, (tree, source) => {
    if (!isList(tree)) return isMapping(tree) ? tree : rejectType(tree, 'a mapping or a list');
    const entries = itemsOf(tree).map((item) => {
      const [key, value] = entryOf(textOf(anyText.read(item, source)));
      return [key, treeOf(value, item.at)] as const;
    });
    return { ...tree, value: new Map(entries) };
  });

/** A mapping of scalars, or a list of `name=value`. A name without a value gets `absent`. */
export function pairs(absent: '' | null): Shape {
  const value: Shape = {
    read: anyScalarAsText.read,
    merge: replace,
    finish: (tree, reporter) =>
      tree.value === null ? { ...tree, value: absent } : anyScalarAsText.finish(tree, reporter),
  };
  return orList(mapOf(value), (text) => {
    const equals = text.indexOf('=');
    return equals < 0 ? [text, null] : [text.slice(0, equals), text.slice(equals + 1)];
  });
}

export const labels = pairs('');

/** Allows a string in place of a mapping with only the given key. */
export const orOnly = (key: string, shape: Shape): Shape =>
  withShortSyntax(shape, (tree) => (typeof tree.value === 'string' ? treeOf({ [key]: tree.value }, tree.at) : tree));
