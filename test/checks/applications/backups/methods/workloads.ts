/** Applications that write without a break, and the scripts that judge their data. They use the machine's programs. */
import { existsSync, globSync } from 'node:fs';
import path from 'node:path';
import { aPod } from '../../../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { MAPPING_FUNCTIONS } from '../../../../harness/fixtures/mapped-writer.js';

/** Shell scripts, which run in the volume. */
export interface Workload {
  readonly name: string;
  readonly run: string;
  /** Prints the number of acknowledged writes. Fails or prints 0 before the first. */
  readonly count: string;
  /** Fails if the data is inconsistent. Its last line is the number of writes. */
  readonly verify: string;
}

const unpacked = path.resolve(import.meta.dirname, '../../../../../postgresql');
const libraries = globSync(`${unpacked}/{usr/,}lib/*-linux-gnu*`).join(':');
const programs = [unpacked, ''].flatMap((root) => globSync(`${root}/usr/lib/postgresql/*/bin`));
const mounted = ['/usr', '/lib', '/lib64', unpacked, path.dirname(process.execPath)].filter((one) => existsSync(one));

export const PRELUDE = `cd /data; export PATH=${path.dirname(process.execPath)}:/bin:${programs.join(':')}:/usr/bin
export LD_LIBRARY_PATH=${libraries} PGDATA=/data/pg PGHOST=/tmp PGDATABASE=postgres\n`;

/** The pod mounts the claim with its own name. */
export const podOf = (name: string, script: string, container: object = {}): object =>
  aPod(name, {
    image: TEST_IMAGE,
    command: ['/bin/sh', '-ec', PRELUDE + script],
    container: {
      ...container,
      volumeMounts: [
        { name: 'data', mountPath: '/data' },
        ...mounted.map((mountPath, i) => ({ name: `host-${i}`, mountPath, readOnly: true })),
      ],
    },
    pod: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      securityContext: { runAsUser: 65_534 },
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: name } },
        ...mounted.map((one, i) => ({ name: `host-${i}`, hostPath: { path: one } })),
      ],
    },
  });

const START = `pg_ctl -w -t 600 -o '-k /tmp -c max_wal_size=128MB -c log_checkpoints=off' start`;
const HISTORY = `psql -Atc 'select count(*) from pgbench_history'`;

/** Each unit of the scale is 15 MB. The pod fails if a client loses its connection. */
export const postgres = (scale: number): Workload => ({
  name: 'postgres',
  run: `initdb --no-sync --locale=C --data-checksums; ${START}; pgbench -iq -s ${scale}
    while echo 'checkpoint;'; do sleep 0.3; done | psql -q &
    pgbench -n -c 4 -R 300 -T 86400`,
  count: HISTORY,
  verify: `rm pg/postmaster.pid; ${START}
    pg_amcheck --install-missing --heapallindexed --schema=public
    [ "$(psql -Atc 'select count(*) from pgbench_accounts')" = ${scale * 100_000} ] || { echo wrong number of rows; exit 1; }
    [ "$(psql -Atc 'select sum(abalance) from pgbench_accounts union select sum(tbalance) from pgbench_tellers
      union select sum(bbalance) from pgbench_branches union select sum(delta) from pgbench_history' | wc -l)" = 1 ] ||
      { echo wrong balances; exit 1; }
    ${HISTORY}`,
});

const withSqlite = (script: string): string => `node --no-warnings -e '
  const db = new (require("node:sqlite").DatabaseSync)("db", { timeout: 60000 });
  const one = (query) => Object.values(db.prepare(query).get())[0];
  ${script}'`;
const LOGGED = 'console.log(one("select count(*) from log"))';

export const sqlite: Workload = {
  name: 'sqlite',
  run: withSqlite(`
    db.exec(\`pragma journal_mode=wal; pragma wal_autocheckpoint=50; pragma synchronous=normal;
      create table accounts(balance, filler); create index by_balance on accounts(balance); create table log(id);
      with n(i) as (select 1 union all select i + 1 from n limit 10000) insert into accounts select 0, randomblob(900) from n\`);
    setInterval(() => db.exec(\`begin immediate; insert into log values (1 + abs(random()) % 10000);
      update accounts set balance = balance + 1 where rowid = (select id from log order by rowid desc limit 1); commit\`), 3)`),
  count: `[ -e db-wal ]; ${withSqlite(LOGGED)}`,
  verify: withSqlite(`assert.equal(one("pragma integrity_check"), "ok");
    assert.equal(one("select sum(balance) from accounts"), one("select count(*) from log")); ${LOGGED}`),
};

/** Counts in two mapped pages, which stay dirty, and then in the length of an ordinary file. */
export const mapped: Workload = {
  name: 'mapped',
  run: `truncate -s 10 a z; perl <<'END'${MAPPING_FUNCTIONS}
    @pages = map { map_file($_, 10) } 'a', 'z';
    open LOG, '>>log';
    while (++$n) { poke($_, sprintf '%10d', $n) for @pages; syswrite LOG, '.'; select undef, undef, undef, 0.002 }\nEND`,
  count: 'wc -c < log',
  verify: 'set -- `cat a z; echo; wc -c < log`; [ $1 -ge $2 -a $2 -ge $3 -a $1 -le `expr $3 + 1` ]; echo $3',
};
