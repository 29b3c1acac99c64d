/** Mutations of the rules for freezing pods and for snapshots of volumes. */
import type { TestedMutation } from './tested-mutations.js';

const inSnapshot = (module: string, test: string) => ({
  module: `features/backups/snapshot/${module}`,
  test: `unit/features/backups/snapshot/${test}`,
});
const COPY = inSnapshot('perl/sources.mjs', 'copy-volumes');
const LOCAL_COPY = inSnapshot('local-copy.js', 'take-snapshots');
const PROBES = { module: 'node-agent/probes/pod-probes.js', test: 'unit/node-agent/probes/pod-probes' };
const FREEZER = { module: 'node-agent/cgroups/cgroup-freezer.js', test: 'integration/containers/cgroup-freezer' };

export const snapshotMutations: readonly TestedMutation[] = [
  {
    ...COPY,
    name: 'volume snapshot: timestamps are trusted on tmpfs',
    find: '0xef53,',
    replace: '0xef53, 0x01021994,',
  },
  {
    ...COPY,
    name: 'volume snapshot: changed files are not copied again',
    find: ' || stamp_at_measure() ne $stamp',
    replace: '',
  },
  { ...LOCAL_COPY, name: 'volume snapshot: the space is not checked', find: 'await space.require', replace: 'void ' },
  { ...LOCAL_COPY, name: 'volume snapshot: a disturbed copy is stored', find: "!== 'ok'", replace: "=== ''" },
  {
    ...inSnapshot('pause-pods.js', 'take-snapshots'),
    name: 'volume snapshot: a new container goes unnoticed',
    find: '!known.has(id)',
    replace: 'false',
  },
  {
    ...inSnapshot('dump-output.js', 'dump'),
    name: 'volume snapshot: a truncated dump is stored',
    find: '!stream.isComplete',
    replace: 'false',
  },
  {
    ...PROBES,
    name: 'volume snapshot: a probe that the freeze interrupts counts',
    find: 'suspensions !== this.#suspensions',
    replace: 'false',
  },
  { ...FREEZER, name: 'volume snapshot: an early thaw goes unnoticed', find: 'answer !== expected', replace: 'false' },
  {
    ...FREEZER,
    name: 'volume snapshot: a killed freezer leaves pods frozen',
    find: 'await this.thawRecorded();',
    replace: '',
  },
];
