/** Computes the nftables commands that turn one set of elements into another. Pure. */
import type { Elements } from './frontend-elements.js';

/** Deletions come first, because a map rejects a second value for a key. */
export function changeCommands(table: string, before: Elements, after: Elements): string[] {
  const gone = [...before].filter(([name, value]) => after.get(name) !== value).map(([name]) => splitName(name));
  const added = [...after]
    .filter(([name, value]) => before.get(name) !== value)
    .map(
      ([name, value]) => [splitName(name)[0], value ? `${splitName(name)[1]} : ${value}` : splitName(name)[1]] as const,
    );
  return [...commandsFor('delete', table, gone), ...commandsFor('add', table, added)];
}

function commandsFor(verb: 'add' | 'delete', table: string, elements: readonly (readonly [string, string])[]) {
  const byMap = Map.groupBy(elements, ([map]) => map);
  return [...byMap].map(
    ([map, list]) => `${verb} element inet ${table} ${map} { ${list.map(([, element]) => element).join(', ')} }`,
  );
}

function splitName(name: string): readonly [map: string, key: string] {
  const space = name.indexOf(' ');
  return [name.slice(0, space), name.slice(space + 1)];
}
