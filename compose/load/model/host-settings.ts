/** The keys that both a service and its `build` have: `extra_hosts` and `ulimits`. */
import { entriesOf, isList, isMapping, itemsOf, quote, reject, textOf, type Tree, withEntries } from '../text/tree.js';
import { fields, listOf, mapOf } from './collections.js';
import { anyInteger, anyText, integer } from './scalars.js';
import { refined, type Shape, type Source, withShortSyntax } from './shape.js';

/** Returns `host=address` for each address of `host=a,b`, `host:a` or `host=[::1]`. */
function hostEntries(item: Tree, entry: string, { budget }: Source): Tree[] {
  const separator = entry.includes('=') ? entry.indexOf('=') : entry.indexOf(':');
  const host = entry.slice(0, separator);
  if (separator <= 0 || host.includes(':')) reject(item, `invalid host ${quote(entry)}: write HOST=ADDRESS`);
  const addresses = entry.slice(separator + 1).split(',');
  for (const _ of addresses) budget.spend(item.at, host.length);
  return addresses.map((address) => ({ value: `${host}=${address.replace(/^\[(.+)\]$/, '$1')}`, at: item.at }));
}

function expandHosts(tree: Tree, source: Source): Tree {
  const expand = (item: Tree, prefix = '') => hostEntries(item, prefix + textOf(anyText.read(item, source)), source);
  if (isList(tree)) return { ...tree, value: itemsOf(tree).flatMap((item) => expand(item)) };
  if (!isMapping(tree)) return tree;
  const value = [...entriesOf(tree)]
    .filter(([, addresses]) => addresses.tag !== 'reset')
    .flatMap(([host, addresses]) =>
      (isList(addresses) ? itemsOf(addresses) : [addresses]).flatMap((item) => expand(item, `${host}=`)),
    );
  return { ...tree, value };
}

export const extraHosts = refined(withShortSyntax(listOf(anyText, { identity: textOf }), expandHosts), (tree) => ({
  ...tree,
  value: itemsOf(tree).toSorted((a, b) => (textOf(a) < textOf(b) ? -1 : 1)),
}));

const softAndHard = fields({ soft: integer, hard: integer }, { required: ['soft', 'hard'] });
/** Zeros are left out, so a single 0 looks like a soft and a hard limit of 0. */
const single = refined(anyInteger, (tree) => (tree.value === 0 ? withEntries(tree, []) : tree));
const limitOf = (tree: Tree): Shape => (isMapping(tree) ? softAndHard : single);

export const ulimits = mapOf({
  read: (tree, source) => limitOf(tree).read(tree, source),
  finish: (tree, reporter) => limitOf(tree).finish(tree, reporter),
});
