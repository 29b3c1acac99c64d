/** A machine that runs pods alone asks who the control machines are: after a restart it finds the cluster, whichever of them are left by then. */
import { type ControlMachine, type Fleet, isSameMachine, ownControl } from '../../schemas/fleet/machines.js';
import { askForFacts } from './ask-to-join.js';
import type { FleetFolder } from './fleet-folder.js';
import type { FleetFacts } from './join-messages.js';
import { hostIn } from './server-files.js';

/** True where the authority has another certificate, by which alone its servers may be believed from now on. Rejects, with the last trouble, where none of those that are known answers. */
export async function hearNews(folder: FleetFolder): Promise<boolean> {
  return takeNews(folder, await firstAnswer(folder.read(), folder.secret('ca')));
}

/** Of a control machine that was asked, and is the cluster's. */
export function takeNews(folder: FleetFolder, { authorityPem, fleet: theirs }: FleetFacts): boolean {
  const fleet = folder.read();
  const { controlMachines, storeAddress, apiAddress, era } = theirs;
  const next: Fleet = { ...fleet, controlMachines, storeAddress, apiAddress, era };
  if (JSON.stringify(next) !== JSON.stringify(fleet)) folder.write(next);
  if (authorityPem.trim() === folder.secret('ca')) return false;
  folder.writeSecret('ca', authorityPem);
  return true;
}

async function firstAnswer({ controlMachines, ports, era }: Fleet, ca: string) {
  let trouble: unknown;
  for (const { name, address } of controlMachines) {
    try {
      const facts = await askForFacts(`${hostIn(address)}:${ports.join}`, ca);
      if (eraOf(facts.fleet) >= eraOf({ era })) return facts;
      trouble = new Error(`${name} was left behind`);
    } catch (error) {
      trouble = error;
    }
  }
  throw trouble;
}

export const eraOf = ({ era = 0 }: Pick<Fleet, 'era'>): number => era;

/** The other control machines that answer, with what they say. `heard` is told of each answer at once, since those that are off take long to say nothing. */
export async function askOthers(
  fleet: Fleet,
  ca: string,
  heard: (answers: ReadonlyMap<string, Fleet>) => void = () => {},
): Promise<ReadonlyMap<string, Fleet>> {
  const others = fleet.controlMachines.filter(({ name }) => name !== fleet.machine);
  const answers = new Map<string, Fleet>();
  const ask = async ({ name, address }: ControlMachine) => {
    const facts = await askForFacts(`${hostIn(address)}:${fleet.ports.join}`, ca).catch(() => undefined);
    if (facts) heard(answers.set(name, facts.fleet));
  };
  await Promise.all(others.map(ask));
  return answers;
}

/** A machine that has gone on without this one; undefined where none has. A single one of the same era may only not have heard of this one yet, unless it knows a successor of its name. */
export function leftBehindBy(fleet: Fleet, others: ReadonlyMap<string, Fleet>): string | undefined {
  const own = ownControl(fleet);
  if (!own) return undefined;
  const later = [...others].find(([, theirs]) => eraOf(theirs) > eraOf(fleet));
  const without = [...others].filter(
    ([, theirs]) => eraOf(theirs) === eraOf(fleet) && !theirs.controlMachines.some((one) => isSameMachine(own, one)),
  );
  const withSuccessor = without.find(([, theirs]) => theirs.controlMachines.some((one) => succeeds(one, own)));
  return (later ?? withSuccessor ?? without[1])?.[0];
}

const succeeds = (one: ControlMachine, other: ControlMachine): boolean =>
  one.name === other.name && one.since !== undefined && other.since !== undefined && one.since > other.since;
