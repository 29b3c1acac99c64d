/** Stores that each violate one guarantee, to verify that the contract suite detects it. */
import {
  type CommitEntry,
  type CommitOutcome,
  type LogEntry,
  type LogRead,
  pastStateOf,
  type SnapshotStore,
  type StoredSnapshot,
} from '../../runtime/snapshots/snapshot-store.js';
import type { OpenStage, StoreStage } from './snapshot-store.js';
import { marker } from './store-entries.js';

export interface BrokenStore {
  readonly what: string;
  /** Overrides methods of a correct store. Called again after each reopen. */
  breaks(right: SnapshotStore): Partial<SnapshotStore>;
}

export function openBroken(open: OpenStage, flaw: BrokenStore): OpenStage {
  const broken = (stage: StoreStage): StoreStage => ({
    ...stage,
    store: withMethods(stage.store, flaw.breaks(stage.store)),
    reopen: async () => broken(await stage.reopen()),
    ...(stage.reopenUnraised
      ? { reopenUnraised: async () => broken((await stage.reopenUnraised?.()) as StoreStage) }
      : {}),
  });
  return async (limits) => {
    const { stage, end } = await open(limits);
    return { stage: broken(stage), end };
  };
}

function withMethods(right: SnapshotStore, wrong: Partial<SnapshotStore>): SnapshotStore {
  const store = new Proxy(right, {
    get(target, name) {
      const own = wrong[name as keyof SnapshotStore];
      if (own) return own;
      const method = target[name as keyof SnapshotStore] as unknown;
      return typeof method === 'function' ? method.bind(target) : method;
    },
  });
  return store;
}

/** Rewrites the entries before they reach the correct store. */
const rewriting = (
  rewrite: (entry: CommitEntry, right: SnapshotStore, type: string) => Promise<CommitEntry> | CommitEntry,
) => ({
  breaks: (right: SnapshotStore): Partial<SnapshotStore> => ({
    commit: async (type, entries) =>
      right.commit(type, await Promise.all(entries.map(async (entry) => rewrite(entry, right, type)))),
  }),
});

const answering = (change: (outcomes: readonly CommitOutcome[]) => readonly CommitOutcome[]) => ({
  breaks: (right: SnapshotStore): Partial<SnapshotStore> => ({
    commit: async (type, entries) => change(await right.commit(type, entries)),
  }),
});

const logging = (change: (entry: LogEntry) => LogEntry) => ({
  breaks: (right: SnapshotStore): Partial<SnapshotStore> => ({
    readLog: async (type, from, most): Promise<LogRead> => {
      const read = await right.readLog(type, from, most);
      return read.kind === 'behind' ? read : { ...read, entries: read.entries.map(change) };
    },
  }),
});

const hiding = (hides: (entry: LogEntry) => boolean) => ({
  breaks: (right: SnapshotStore): Partial<SnapshotStore> => ({
    readLog: async (type, from, most): Promise<LogRead> => {
      const read = await right.readLog(type, from, most);
      return read.kind === 'behind' ? read : { ...read, entries: read.entries.filter((entry) => !hides(entry)) };
    },
  }),
});

const snapshots = (change: (snapshot: StoredSnapshot) => StoredSnapshot) => ({
  breaks: (right: SnapshotStore): Partial<SnapshotStore> => ({
    async get(type, key) {
      const found = await right.get(type, key);
      return found && change(found);
    },
  }),
});

const asOwner = async (
  entry: CommitEntry,
  right: SnapshotStore,
  type: string,
  may: (recorded: CommitEntry['token']) => boolean,
) => {
  const { token } = await right.owner(type, entry.slot);
  return token && may(token) ? { ...entry, token } : entry;
};

const BROKEN_COMMITS: readonly BrokenStore[] = [
  {
    what: 'compares only the epoch of a token',
    ...rewriting((entry, right, type) =>
      asOwner(entry, right, type, (recorded) => recorded.epoch === entry.token.epoch),
    ),
  },
  {
    what: 'accepts an epoch at least as new as the recorded one',
    ...rewriting((entry, right, type) =>
      asOwner(entry, right, type, (recorded) => recorded.epoch <= entry.token.epoch),
    ),
  },
  {
    what: 'accepts any older epoch of the same incarnation',
    ...rewriting((entry, right, type) =>
      asOwner(entry, right, type, (recorded) => recorded.incarnation === entry.token.incarnation),
    ),
  },
  { what: 'ignores guards', ...rewriting((entry) => ({ ...entry, guards: [] })) },
  {
    what: 'ignores guards that require absence',
    ...rewriting((entry) => ({ ...entry, guards: entry.guards?.filter(({ value }) => value !== null) })),
  },
  {
    what: 'ignores the expected revision',
    ...rewriting(async (entry, right, type) =>
      entry.key === undefined ? entry : { ...entry, expected: (await right.get(type, entry.key))?.revision ?? 0 },
    ),
  },
  {
    what: 'passes check entries without comparing revisions',
    ...rewriting((entry) => (entry.write.kind === 'check' ? { ...entry, key: undefined, expected: undefined } : entry)),
  },
  {
    what: 'assigns a revision to check entries',
    ...rewriting((entry) =>
      entry.write.kind === 'check' ? { ...entry, key: undefined, write: { kind: 'marker' } } : entry,
    ),
  },
  {
    what: 'rejects a whole batch because of one entry',
    ...answering((outcomes) => {
      const refused = outcomes.find(({ kind }) => kind !== 'committed');
      return refused ? outcomes.map(() => refused) : outcomes;
    }),
  },
  { what: 'returns outcomes in reverse order', ...answering((outcomes) => [...outcomes].reverse()) },
  { what: 'does not record ask IDs', ...rewriting((entry) => ({ ...entry, askId: undefined })) },
  { what: 'omits previous labels and fields from the log', ...logging((entry) => ({ ...entry, previous: undefined })) },
  {
    what: 'omits current labels and fields from the log',
    ...logging((entry) => ({ ...entry, selectables: undefined })),
  },
  { what: 'omits the previous revision from the log', ...logging((entry) => ({ ...entry, previousRevision: 0 })) },
  {
    what: 'logs deletes without the last object',
    ...logging((entry) => (entry.kind === 'delete' ? { ...entry, bytes: undefined } : entry)),
  },
  { what: 'logs puts without bytes', ...logging((entry) => ({ ...entry, bytes: new Uint8Array() })) },
  { what: 'truncates large bodies', ...snapshots((found) => ({ ...found, bytes: found.bytes.slice(0, 65_536) })) },
  { what: 'reports a wrong generation for snapshots', ...snapshots((found) => ({ ...found, storeGeneration: 7 })) },
  {
    what: 'returns current objects for a past revision',
    breaks: (right) => ({
      async readPast(type, at, from, most) {
        const read = await right.readPast(type, at, from, most);
        if (read.kind === 'behind') return read;
        const now = async ({ key }: { key: string }) => pastStateOf(key, await right.get(type, key));
        return { ...read, states: await Promise.all(read.states.map(now)) };
      },
    }),
  },
  {
    what: 'hides that the log was trimmed',
    breaks: (right) => ({
      async readLog(type, from, most) {
        const read = await right.readLog(type, from, most);
        return read.kind === 'behind' ? right.readLog(type, read.oldest - 1, most) : read;
      },
    }),
  },
  {
    what: 'reads the log without a limit',
    breaks: (right) => ({ readLog: (type, from) => right.readLog(type, from, 1_000_000) }),
  },
  {
    what: 'grants claims without comparing the last observed owner',
    breaks: (right) => ({ claim: (type, slots, incarnation) => right.claim(type, slots, incarnation) }),
  },
  {
    what: 'does not release slots',
    breaks: () => ({ release: async () => {} }),
  },
  {
    what: 'lets any incarnation release a slot',
    breaks: (right) => ({
      async release(type, slots) {
        for (const slot of slots) {
          const { token } = await right.owner(type, slot);
          if (token) await right.release(type, [slot], token.incarnation);
        }
      },
    }),
  },
  {
    what: 'never overwrites a guard',
    breaks: (right) => ({
      async setGuards(type, guards) {
        for (const [name, value] of guards) {
          if ((await right.guard(type, name)) === null) await right.setGuards(type, new Map([[name, value]]));
        }
      },
    }),
  },
  {
    what: 'swaps guards without comparing them',
    breaks: (right) => ({
      async swapGuards(type, guards) {
        await right.setGuards(type, guards);
        return true;
      },
    }),
  },
  { what: 'returns no generation history', breaks: () => ({ generations: async () => [] }) },
  {
    what: 'loads all slots',
    breaks: (right) => ({ load: (type) => right.load(type) }),
  },
  {
    what: 'loads a page twice',
    breaks: (right) => ({
      async *load(type, slots) {
        for await (const page of right.load(type, slots)) {
          yield page;
          yield page;
        }
      },
    }),
  },
  {
    what: 'returns asks of other slots',
    breaks: (right) => ({ asks: (type) => right.asks(type, [0, 1]) }),
  },
  {
    what: 'never overwrites a record',
    breaks: (right) => ({
      async putRecord(name, bytes) {
        if (!(await right.getRecord(name))) await right.putRecord(name, bytes);
      },
    }),
  },
  {
    what: 'overwrites a record in putRecordIfAbsent',
    breaks: (right) => ({
      async putRecordIfAbsent(name, bytes) {
        await right.putRecord(name, bytes);
        return bytes;
      },
    }),
  },
  {
    what: 'splits batches that are too large',
    breaks: (right) => ({
      async commit(type, entries) {
        const outcomes: CommitOutcome[] = [];
        for (const entry of entries) outcomes.push(...(await right.commit(type, [entry])));
        return outcomes;
      },
    }),
  },
];

/** Defects in operations other than single commits. */
const BROKEN_TURNS: readonly BrokenStore[] = [
  { what: 'hides markers from readers of the log', ...hiding(({ kind }) => kind === 'marker') },
  {
    what: 'writes a marker on each claim',
    breaks: (right) => ({
      async claim(type, slots, incarnation, seen) {
        const granted = await right.claim(type, slots, incarnation, seen);
        for (const [slot, token] of granted) {
          if (token.epoch > 1 || slot > 0) await right.commit(type, [{ ...marker(token), slot }]);
        }
        return granted;
      },
    }),
  },
  {
    what: 'writes all batches of a commitAll to the first type',
    breaks: (right) => ({
      async commitAll(batches) {
        const [first] = batches.keys();
        const outcomes = [...batches].map(
          async ([type, entries]) => [type, await right.commit(first as string, entries)] as const,
        );
        return new Map(await Promise.all(outcomes));
      },
    }),
  },
  {
    what: 'fails a whole commitAll because of one batch',
    breaks: (right) => ({
      async commitAll(batches) {
        const outcomes = await right.commitAll(batches);
        const error = [...outcomes.values()].find((outcome) => outcome instanceof Error);
        return error ? new Map([...batches.keys()].map((type) => [type, error])) : outcomes;
      },
    }),
  },
  {
    what: 'acknowledges commits out of order',
    breaks(right) {
      let count = 0;
      return {
        async commit(type, entries) {
          const late = count++ % 2 === 0;
          const outcomes = await right.commit(type, entries);
          if (late) await new Promise((resolve) => setImmediate(resolve));
          return outcomes;
        },
      };
    },
  },
  {
    what: 'bumps the generation on every request',
    breaks(right) {
      let wishes = 0;
      return {
        async bumpGeneration(types, seen) {
          wishes++;
          await right.bumpGeneration(types, seen);
        },
        async newest(types) {
          const found = [...(await right.newest(types))];
          return new Map(
            found.map(([type, newest]) => [type, { ...newest, storeGeneration: newest.storeGeneration + wishes }]),
          );
        },
      };
    },
  },
  {
    what: 'lets a new server process claim without a generation bump',
    breaks: (right) => ({
      async claim(type, slots, incarnation, seen) {
        await right.bumpGeneration([type], 0);
        return right.claim(type, slots, incarnation, seen);
      },
    }),
  },
  {
    what: 'ignores the observed generation in a bump',
    breaks: (right) => ({ bumpGeneration: (types) => right.bumpGeneration(types, 0) }),
  },
  {
    what: 'claims a slot when its owner is queried',
    breaks: (right) => ({
      async owner(type, slot) {
        const found = await right.owner(type, slot);
        if (found.token) return found;
        await right.claim(type, [slot], 'nobody');
        return right.owner(type, slot);
      },
    }),
  },
];

export const BROKEN_STORES: readonly BrokenStore[] = [...BROKEN_COMMITS, ...BROKEN_TURNS];

/** Stores with defects in how they restart. */
export const BROKEN_RESTARTS: readonly { readonly what: string; wrap: (open: OpenStage) => OpenStage }[] = [
  {
    what: 'acknowledges writes before they are durable',
    wrap: (open) => withReopen(open, async (_, fresh) => fresh()),
  },
  { what: 'starts no new generation after a restart', wrap: (open) => withReopen(open, async (stage) => stage) },
];

function withReopen(
  open: OpenStage,
  reopen: (stage: StoreStage, fresh: () => Promise<StoreStage>) => Promise<StoreStage>,
): OpenStage {
  return async (limits) => {
    const { stage, end } = await open(limits);
    const fresh = async () => (await open(limits)).stage;
    const wrapped: StoreStage = { ...stage, reopen: async () => wrapLife(await reopen(stage, fresh)) };
    const wrapLife = (next: StoreStage): StoreStage => ({ ...next, reopen: () => wrapped.reopen() });
    return { stage: wrapped, end };
  };
}
