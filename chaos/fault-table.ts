/** The faults with their arguments and flags. Both the commands and the steps of a plan are read by this table. */

export interface FaultFlag {
  readonly name: string;
  readonly short?: string;
  /** The placeholder in the help. Absent for a switch. */
  readonly value?: string;
  readonly help: string;
  readonly byDefault?: string;
  /** Using only the last of several would strike other targets than the user meant. */
  readonly isSingle?: true;
  /** Several occurrences are joined with commas. */
  readonly isList?: true;
}

export interface FaultSyntax {
  readonly help: string;
  readonly words: readonly (readonly [usage: string, help: string])[];
  readonly flags: readonly FaultFlag[];
  readonly examples: readonly string[];
}

/** A fault as it was typed. A switch has the value `true`, as a string. */
export interface FaultWords {
  readonly verb: FaultVerb;
  readonly words: readonly string[];
  readonly flags: Readonly<Record<string, string | undefined>>;
}

const FOR: FaultFlag = { name: 'for', value: 'duration', help: 'Length of the fault, e.g. 10s or 2m (required)' };
const MESSAGE_RATE: FaultFlag = {
  name: 'rate',
  value: 'rate',
  help: 'Fraction of messages affected, from 0 to 1',
  byDefault: '1',
};
const LABELS: FaultFlag = {
  name: 'selector',
  short: 'l',
  value: 'labels',
  help: 'Label selector, e.g. app=web',
  isSingle: true,
};
const POD_FLAGS: readonly FaultFlag[] = [
  { name: 'namespace', short: 'n', value: 'name', help: 'Namespace of the pods', isSingle: true },
  LABELS,
  { name: 'node', value: 'names', help: "Only pods on these nodes: m1,m2, or '*' for a random one", isList: true },
  { name: 'one', help: 'Pick one of the matching pods at random' },
];

const NAME = ['[selector]', 'Name, unless <what> has one; with a * wildcard, one match is picked at random'] as const;
const POD_WORDS = [
  ['<what>', 'pod (one match), pods (all matches), or TYPE/NAME such as pod/db-0 or deployment/web'],
  ['[selector]', 'Name, unless <what> has one; it may have * wildcards'],
] as const;
const SUBJECT = [
  ['<subject>', 'NATS subject, e.g. ask.pods.3, ask.>, changes.pods, heads, hosts, up.*.ask or >'],
] as const;

export const faultTable = {
  kill: {
    help: "Kill pods, an actor or a process, or revoke a shard's ownership",
    words: [['<what>', 'pod, pods, deployment, actor, shard, host, gateway, agent, nats or redis; or TYPE/NAME'], NAME],
    flags: POD_FLAGS,
    examples: ['pod -l app=web -n shop', 'deployment/web --one', 'actor/auctioneer/main', 'host/host-1', 'nats'],
  },
  isolate: {
    help: 'Drop all packets to and from pods',
    words: POD_WORDS,
    flags: [...POD_FLAGS, FOR],
    examples: ['pod/db-0 --for 30s', "deployment/web --node '*' --for 30s"],
  },
  'drop-packets': {
    help: 'Drop a share of the packets that reach pods',
    words: POD_WORDS,
    flags: [...POD_FLAGS, { name: 'rate', value: 'rate', help: 'Fraction of packets, up to 1 (required)' }, FOR],
    examples: ['pods -l app=cache --rate 0.2 --for 1m'],
  },
  latency: {
    help: 'Delay the packets that pods send',
    words: POD_WORDS,
    flags: [...POD_FLAGS, { name: 'by', value: 'duration', help: 'Delay of each packet, up to 10s (required)' }, FOR],
    examples: ['deployment/web --by 200ms --for 30s'],
  },
  freeze: {
    help: 'Stop all processes of pods',
    words: POD_WORDS,
    flags: [...POD_FLAGS, FOR],
    examples: ['statefulset/db --one --for 10s'],
  },
  'power-off': {
    help: 'Kill a node of a distributed cluster on one machine, with all its pods',
    words: [['<what>', 'node, or node/NAME'], NAME],
    flags: [LABELS, FOR],
    examples: ['node/node-1 --for 30s'],
  },
  'cut-off': {
    help: 'Disconnect a node or a site of a distributed cluster on one machine',
    words: [['<what>', 'node or site; or TYPE/NAME'], NAME],
    flags: [LABELS, FOR],
    examples: ['node/node-1 --for 30s', 'site/store-1 --for 1m'],
  },
  pause: {
    help: 'Pause a process with SIGSTOP for a given time',
    words: [['<what>', 'host, gateway or agent; or TYPE/NAME'], NAME],
    flags: [LABELS, FOR],
    examples: ['host/host-1 --for 10s'],
  },
  drop: {
    help: 'Drop messages on a bus subject, in every process',
    words: SUBJECT,
    flags: [MESSAGE_RATE, FOR],
    examples: ['changes.pods --rate 0.2 --for 30s'],
  },
  delay: {
    help: 'Delay messages on a bus subject, in every process',
    words: SUBJECT,
    flags: [
      MESSAGE_RATE,
      FOR,
      {
        name: 'by',
        value: 'duration',
        help: 'Maximum delay; each message is delayed by a random time up to this',
        byDefault: '200ms',
      },
    ],
    examples: ["'ask.>' --by 100ms --for 30s"],
  },
  duplicate: {
    help: 'Duplicate messages on a bus subject, in every process',
    words: SUBJECT,
    flags: [MESSAGE_RATE, FOR],
    examples: ['heads --rate 0.5 --for 30s'],
  },
} as const satisfies Record<string, FaultSyntax>;

export type FaultVerb = keyof typeof faultTable;
export const faultVerbs = Object.keys(faultTable) as FaultVerb[];
