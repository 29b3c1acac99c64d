/** A host as in blind-host.ts that also has no fencing: the store accepts commits from any former owner of a shard. */
import './blind-host.js';
import { replaceInModule } from './replaced-line.js';

replaceInModule(
  'runtime/snapshots/redis/commit-script.js',
  "if owner(entry[1]) ~= tokens[entry[2] + 1] then return {'o'} end",
  '',
);
