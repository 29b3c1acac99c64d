/** Mutations of the rules for several store servers, in the format of mutations.ts. */
import type { Mutation } from '../mutations.js';

const [move, settle] = ['runtime/snapshots/servers/move-type.js', 'runtime/snapshots/servers/settle-move.js'];

export const storeMutations: readonly Mutation[] = [
  {
    name: 'a move does not freeze its source',
    module: move,
    find: "await this.#mark(from, 'frozen',",
    replace: "if (false) await this.#mark(from, 'frozen',",
  },
  {
    name: 'a move skips the changes from just before the freeze',
    module: move,
    find: 'await this.#catchUp(copy);\n        await copy.copyFences();',
    replace: 'await copy.copyFences();',
  },
  {
    name: 'a move does not copy claims and generations',
    module: move,
    find: 'await copy.copyFences();',
    replace: '',
  },
  {
    name: 'a move continues after its source has restarted',
    module: move,
    find: 'after.runId !== before.runId',
    replace: 'false',
  },
  {
    name: 'a move switches the map after it was undone',
    module: move,
    find: "map.move?.number !== this.move.number || map.move.phase !== 'copying'",
    replace: 'false',
  },
  {
    name: 'a move freezes its source after it was undone',
    module: move,
    find: "seen.move < number && seen.state === 'serving'",
    replace: 'true',
  },
  {
    name: 'a move starts while another is in progress',
    module: move,
    find: 'if (map.move)\n',
    replace: 'if (false)\n',
  },
  {
    name: 'a late step of a move changes the marks of a later move',
    module: settle,
    find: 'seen.move > move',
    replace: 'false',
  },
  {
    name: 'a move is undone without recording that in the map',
    module: settle,
    find: '(map) => decide(map, number)',
    replace: '(map) => map',
  },
  {
    name: 'a move leaves the old copy behind',
    module: settle,
    find: 'if (other !== lost)',
    replace: 'if (false)',
  },
  {
    name: 'hosts do not end an abandoned move',
    module: 'runtime/snapshots/servers/map-follower.js',
    find: 'void this.#settleAbandonedMove()',
    replace: 'undefined',
  },
  {
    name: 'actors are not restarted after a move',
    module: 'runtime/snapshots/servers/routed-bump.js',
    find: 'await home.requireBump(actors);',
    replace: ';',
  },
];
