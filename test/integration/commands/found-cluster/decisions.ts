/** How each command treats the cluster that it finds. Every command needs a line here, with arguments that work. */

export type ClusterName = 'up' | 'fleet' | 'remote';
export type Place = 'KUBECONFIG' | 'here' | 'above' | 'fleet';

export interface Decision {
  /** Where the released command looked, if that differs from the common order. */
  readonly first?: readonly Place[];
  /** It refuses the other kinds of cluster. */
  readonly accepts?: readonly ClusterName[];
  /** It refuses a cluster that is not in one of the first places. */
  readonly deletesData?: true;
  /** Without a cluster to act on, it succeeds always, or if none runs. */
  readonly succeeds?: 'always' | 'ifNoneRuns';
  /** It may end before it sends a request, with output that names the cluster or matches this. */
  readonly shows?: 'name' | Readonly<Partial<Record<ClusterName, RegExp>>>;
  /** `expectedOutcome` has a rule of its own for it. */
  readonly special?: 'lists' | 'creates' | 'restores' | 'resets' | 'usesNone';
  /** Words in capitals are replaced; see `Machine.inputs`. */
  readonly lines: readonly string[];
}

const VOLUME_PLACES: readonly Place[] = ['KUBECONFIG', 'here', 'fleet'];

export const decisions: readonly Decision[] = [
  {
    lines: [
      'access enforce',
      'access report',
      'actors',
      'addon disable keda',
      'addon enable keda',
      'addon status',
      'chaos calm',
      'chaos delay heads --for 1s',
      'chaos drop heads --for 1s',
      'chaos duplicate heads --for 1s',
      'chaos kill pod web',
      'chaos pause host a --for 1s',
      'chaos rehearse apply -f MANIFEST',
      'chaos rehearse delete pod/web',
      'chaos rehearse drain a',
      'chaos rehearse lose a',
      'chaos rehearse save OUTPUT',
      'chaos rehearse weakest',
      'chaos run --plan EXPERIMENT',
      'chaos status',
      'dashboard --print',
      'edge log',
      'edge show',
      'edge trace http://web.example/',
      'explain-placement web',
      'extension deploy EXTENSION --yes',
      'extension remove web',
      'extension run EXTENSION',
      'federation agent',
      'federation join TOKEN',
      'federation leave',
      'federation remove eu',
      'federation resume eu',
      'federation status',
      'federation token --address hub.example:6443',
      'k apply -f MANIFEST',
      'k create -f MANIFEST',
      'k delete pod web',
      'k describe pod web',
      'k exec web -- true',
      'k get pods',
      'k logs web',
      'k rollout status deployment/web',
      'k scale deployment/web --replicas 1',
      'k wait pod/web --for delete',
      'logs',
      'monitoring disable',
      'monitoring enable --yes',
      'monitoring status',
      'network show',
      'network trace web db',
      'problems',
      'sites',
      'stack cp -p shop web:/a OUTPUT',
      'stack deploy -c COMPOSE shop',
      'stack exec -p shop web true',
      'stack logs shop',
      'stack ls',
      'stack ps shop',
      'stack restart shop',
      'stack rm shop',
      'stack rollback shop',
      'stack run -p shop web',
      'stack start shop',
      'stack stop shop',
      'top',
      'user add jane --out OUTPUT',
      'user list',
      'user remove jane',
      'volume list',
      'volume undelete shop/db',
    ],
  },
  { shows: 'name', lines: ['helm --helm HELM list'] },
  { succeeds: 'always', lines: ['addon list'] },
  {
    first: VOLUME_PLACES,
    lines: ['backup dump shop/db', 'backup list', 'backup now', 'backup verify', 'volume move shop/db --to a'],
  },
  { first: VOLUME_PLACES, deletesData: true, lines: ['restore --namespace shop', 'volume restore shop/db'] },
  { first: ['KUBECONFIG', 'here'], deletesData: true, lines: ['volume purge shop/db --yes'] },
  {
    first: ['fleet'],
    lines: [
      'enrolment approve a',
      'enrolment deny a',
      'enrolment list',
      'enrolment revoke a',
      'machines drain a',
      'machines list',
      'machines release a',
      'machines remove a',
      'machines uncordon a',
      'upgrade workers abort',
      'upgrade workers pause',
      'upgrade workers resume',
      'upgrade workers status',
    ],
  },
  { first: ['fleet'], shows: 'name', lines: ['certs', 'upgrade status'] },
  {
    first: ['fleet'],
    accepts: ['fleet'],
    shows: 'name',
    lines: [
      'certs rotate-ca',
      'change-address 10.0.0.2 --node a',
      'change-runtime docker',
      'enrolment create --site shop',
      'machines expose',
      'machines replace a',
      'machines token',
      'shards list',
      'shards set pods 2',
      'store add second redis://127.0.0.1:1',
      'store list',
      'store move events --to second',
      'store recover',
      'store remove second',
      'store snapshot OUTPUT',
      'store sync',
      'upgrade back',
      'upgrade finish',
      'upgrade workers start',
    ],
  },
  {
    first: ['fleet', 'here'],
    accepts: ['up', 'fleet'],
    shows: 'name',
    lines: [
      'backup OUTPUT',
      'backup disable',
      'backup enable --recovery-file OUTPUT',
      'backup export-for-agent',
      'backup resume',
      'backup save OUTPUT',
      'backup suspend',
      'settings list',
      'settings set --log-retention 2d',
      'settings unset dns',
    ],
  },
  { first: ['fleet', 'here'], accepts: ['up', 'fleet'], deletesData: true, lines: ['backup delete shop/db'] },
  {
    first: ['here', 'fleet'],
    accepts: ['up', 'fleet'],
    shows: { up: /simulated nodes need no images/, fleet: /failed to import a\.tar: no such file/ },
    lines: ['image import a.tar'],
  },
  {
    first: ['fleet', 'here'],
    accepts: ['up', 'fleet'],
    shows: { up: /started the cluster in \S*\.troupe/, fleet: /--dns is not set on this machine/ },
    lines: ['settings get dns'],
  },
  { first: ['here', 'fleet'], shows: 'name', lines: ['doctor'] },
  { first: ['here'], accepts: ['up', 'fleet'], shows: 'name', lines: ['restart'] },
  { first: ['here', 'fleet'], succeeds: 'ifNoneRuns', lines: ['support-bundle OUTPUT'] },
  { first: ['here'], accepts: ['up'], succeeds: 'ifNoneRuns', lines: ['down'] },
  { first: ['here'], accepts: ['up'], succeeds: 'ifNoneRuns', deletesData: true, lines: ['down --purge --yes'] },
  {
    first: ['fleet'],
    accepts: ['fleet'],
    succeeds: 'ifNoneRuns',
    shows: 'name',
    special: 'resets',
    lines: ['reset --dry-run'],
  },
  { first: ['here'], special: 'restores', lines: ['restore BACKUP --dry-run'] },
  { special: 'lists', lines: ['status'] },
  // These flags contradict each other, so it ends before it starts anything.
  { special: 'creates', lines: ['up --demo --no-controllers'] },
  {
    special: 'usesNone',
    lines: [
      'completion bash',
      'monitoring export OUTPUT',
      'rights --out OUTPUT',
      'stack convert -c COMPOSE shop',
      'version',
    ],
  },
];

/** These look for no cluster, and would start or install something. */
export const notRun: readonly string[] = [
  'backup fetch-restic',
  'enrolment prepare',
  'enrolment run',
  'extension new',
  'extension test',
  'federation demo',
  'gateway',
  'host',
  'init',
  'join',
  'keeper',
  'node',
  'run',
  'test-cluster',
];
