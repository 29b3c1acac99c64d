/** Generates a sequence of edits and commands. Both tools get the same arguments. Pure. */
import { SeededRandom } from '../../../../../server/process/seeded-random.js';
import type { Settings } from './project-files.js';

export interface Step {
  /** The files are written first. */
  readonly settings: Settings;
  readonly commands: readonly (readonly string[])[];
  /** The services that are stopped afterwards. */
  readonly stopped: readonly string[];
  /** It only replaces the one container of the application. */
  readonly isTimed?: boolean;
}

const UP = ['up', '-d', '--wait', '--remove-orphans'];
/** In start order. */
const CHAIN = ['db', 'app', 'proxy'];

/** The first step deploys the project, and `count` more follow. */
export function generateSteps(seed: number, count: number): Step[] {
  const random = new SeededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)]!;
  const settings = { greeting: 'first', tuning: 'first', banner: 'first', replicas: 1, hasWorker: false };
  const steps: Step[] = [{ settings, commands: [UP], stopped: [] }];
  for (let index = 1; index <= count; index++)
    steps.push(pick(choicesAfter(steps.at(-1)!, `step${index}`, pick(CHAIN))));
  return steps;
}

export function generateTimedUpdates(count: number): Step[] {
  const first = generateSteps(0, 0)[0]!;
  const updates = Array.from({ length: count }, (_, index) => ({ ...first.settings, greeting: `update${index}` }));
  return [first, ...updates.map((settings) => ({ ...first, settings, isTimed: true }))];
}

function choicesAfter({ settings, stopped }: Step, word: string, service: string): Step[] {
  const step = (edit: Partial<Settings>, ...commands: string[][]): Step => ({
    settings: { ...settings, ...edit },
    commands,
    stopped: [],
  });
  const withDependencies = CHAIN.slice(0, CHAIN.indexOf(service) + 1);
  const left = stopped.filter((name) => !withDependencies.includes(name));
  const update = step({ greeting: word }, UP);
  const script = `psql -qc "insert into notes values ('run-$WORD')"; echo $GREETING | tee /uploads/$WORD; exit 3`;
  const always = [
    update,
    step({}, ['down'], UP),
    { ...step({}, [...UP, '--force-recreate', service]), stopped: left },
    {
      ...step({}, ['run', '--rm', '-T', '-e', `WORD=${word}`, 'app', 'sh', '-c', script]),
      stopped: stopped.filter((name) => name !== 'db'),
    },
  ];
  if (stopped.length > 0) return [...always, step({}, ['start']), { ...step({}, ['start', service]), stopped: left }];
  return [
    ...always,
    update,
    step({ tuning: word }, UP),
    step({ hasWorker: !settings.hasWorker }, UP),
    step({ replicas: 3 - settings.replicas }, UP),
    step({}, [...UP, '--scale', `app=${3 - settings.replicas}`]),
    step({ greeting: word }, [...UP, '--no-deps', 'app']),
    step({ banner: word }, ['restart', 'proxy']),
    step({}, ['restart', service]),
    { ...step({}, ['stop', service]), stopped: [service] },
    { ...step({}, ['stop']), stopped: CHAIN },
    step({}, [
      'exec',
      '-T',
      '-u',
      'root',
      '-w',
      '/etc',
      '-e',
      `WORD=${word}`,
      'db',
      'sh',
      '-c',
      'id -u; pwd; echo $WORD $TUNING',
    ]),
    step({}, ['cp', 'note.txt', `app:/uploads/${word}`], ['cp', 'app:/uploads/.', 'copied']),
  ];
}
