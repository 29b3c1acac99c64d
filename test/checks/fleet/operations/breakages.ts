/** The ways in which one control-plane node is broken for the scenarios of verdicts.ts. */
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { shell } from '../../../harness/lab/machine-shell.js';

export interface Breakage {
  readonly name: string;
  /** Runs on a healthy machine, some time before `strike`. */
  readonly prepare?: (machine: LabMachine) => void;
  readonly strike: (machine: LabMachine) => void;
  /** Removes a cause that the machine cannot remove by itself. */
  readonly undo?: (machine: LabMachine) => void;
}

const DATA = '/var/lib/troupe-machine';
/** Arguments of pkill, which sees only the machine's processes. */
const PROCESSES = {
  Redis: '-u troupe-redis',
  etcd: '-u troupe-voter',
  NATS: '-u troupe-nats',
  'the failover manager': "-f ' [k]eeper --fleet'",
  'the host': '-u troupe-host',
  'the gateway': '-u troupe-gateway',
} as const;
type Part = keyof typeof PROCESSES;
const PARTS = Object.keys(PROCESSES) as Part[];

const FILES = { Redis: `${DATA}/redis/appendonlydir`, etcd: `${DATA}/voter/etcd` } as const;
const STORES = ['Redis', 'etcd'] as const;
const PORTS = { Redis: '16379, 16380', etcd: '12379, 12380', NATS: '14222, 14248', everything: '1-65535' } as const;

const signal = (name: string, part: Part): string => `pkill -${name} ${PROCESSES[part]}`;

/** The supervisor restarts the server after the script. */
const whileStopped = (part: Part, script: string): string =>
  `${signal('STOP', part)}; ${script}; ${signal('KILL', part)}`;

const run = (script: string) => (machine: LabMachine) => void shell(machine, script);

const overwrite = (files: string): string =>
  `for file in ${files}; do dd if=/dev/urandom of=$file bs=512 count=2 conv=notrunc status=none; done`;

function revert(name: string, parts: readonly (keyof typeof FILES)[]): Breakage {
  const save = (part: keyof typeof FILES) =>
    `${signal('STOP', part)}; rm -rf ${DATA}/${part}.snapshot; cp -a ${FILES[part]} ${DATA}/${part}.snapshot; ${signal('CONT', part)}`;
  const restore = (part: keyof typeof FILES) =>
    whileStopped(part, `rm -r ${FILES[part]}; cp -a ${DATA}/${part}.snapshot ${FILES[part]}`);
  return { name, prepare: run(parts.map(save).join('; ')), strike: run(parts.map(restore).join('; ')) };
}

const FILL = `dd if=/dev/zero of=/var/lib/filler bs=1M oflag=append conv=notrunc status=none 2> /dev/null || :`;

const fillDisk = (name: string, after = ':'): Breakage => ({
  name,
  strike: run(
    `fallocate -l $(( $(df --output=avail -B1 /var/lib | tail -n 1) - 1048576 )) /var/lib/filler; ${FILL}; ${after}`,
  ),
  undo: run('rm /var/lib/filler'),
});

const cutOff = ([part, ports]: readonly [string, string]): Breakage => ({
  name: `${part} is cut off`,
  strike: run(`/usr/sbin/nft -f - <<END
table ip cut {
  chain in { type filter hook input priority -500; iifname eth0 tcp dport { ${ports} } drop; iifname eth0 tcp sport { ${ports} } drop; }
}
END`),
  undo: run('/usr/sbin/nft delete table ip cut'),
});

export const breakages = {
  killed: PARTS.map((part) => ({ name: `${part} is killed`, strike: run(signal('KILL', part)) })),
  hung: PARTS.map((part) => ({ name: `${part} hangs`, strike: run(signal('STOP', part)) })),
  damaged: [
    {
      name: "Redis' log ends in zeros",
      strike: run(whileStopped('Redis', `head -c 4096 /dev/zero >> $(ls -v ${FILES.Redis}/*.incr.aof | tail -n 1)`)),
    },
    {
      name: "Redis' files are damaged",
      strike: run(whileStopped('Redis', overwrite(`${FILES.Redis}/*.rdb ${FILES.Redis}/*.aof`))),
    },
    {
      name: "etcd's files are damaged",
      strike: run(whileStopped('etcd', overwrite(`${FILES.etcd}/member/wal/*.wal`))),
    },
    { name: "etcd's files are deleted", strike: run(whileStopped('etcd', `rm -r ${FILES.etcd}`)) },
    {
      name: "NATS' configuration is damaged",
      strike: run(whileStopped('NATS', overwrite(`${DATA}/nats/nats.conf`))),
    },
  ],
  reverted: [
    ...STORES.map((part) => revert(`the files of ${part} are reverted`, [part])),
    revert('both are reverted', STORES),
  ],
  'out-of-disk': [
    fillDisk('the disk is full'),
    fillDisk(
      'the servers restart on a full disk',
      (['Redis', 'etcd', 'NATS'] as const).map((part) => `${signal('KILL', part)} || :`).join('; '),
    ),
  ],
  'cut-off': Object.entries(PORTS).map(cutOff),
} as const satisfies Record<string, readonly Breakage[]>;
