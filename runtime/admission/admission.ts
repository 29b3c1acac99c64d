/** The plug-ins of a process, and which of them look at which writes. A write that nobody looks at costs one look-up. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { AdmissionPlugIn, AdmissionRequest, Operation } from './plug-in.js';
import type { Originator } from './resource-client.js';

/** The plug-ins that look at one kind of write, by stage and in their order. */
export interface Lookers {
  readonly change: readonly AdmissionPlugIn[];
  readonly complete: readonly AdmissionPlugIn[];
  readonly check: readonly AdmissionPlugIn[];
  readonly reserve: readonly AdmissionPlugIn[];
  /** Webhooks or policies are among them. */
  readonly hasForeign: boolean;
}

export class Admission {
  #lookers = new WeakMap<KindDefinition, Map<string, Lookers | undefined>>();

  readonly #forSome: readonly AdmissionPlugIn[];
  /** By the names of the plug-ins that are for those whose writes they lead. */
  readonly #others = new Map<string, Admission>();

  /** In the order in which they see a write. `included`: those of them that are for some, and look here. */
  constructor(
    private readonly plugIns: readonly AdmissionPlugIn[],
    private readonly included: readonly AdmissionPlugIn[] = [],
  ) {
    this.#forSome = plugIns.filter((plugIn) => plugIn.isFor !== undefined);
    for (const plugIn of plugIns) plugIn.onChange?.(() => (this.#lookers = new WeakMap()));
  }

  /** With the plug-ins that are for this originator. Mostly there are none, and then it is this one. */
  of(originator: Originator): Admission {
    const isIncluded = (plugIn: AdmissionPlugIn) => plugIn.isFor!(originator);
    if (!this.#forSome.some(isIncluded)) return this;
    const included = this.#forSome.filter(isIncluded);
    const names = included.map(({ name }) => name).join();
    const other = this.#others.get(names) ?? new Admission(this.plugIns, included);
    this.#others.set(names, other);
    return other;
  }

  /** Undefined where nobody looks at such writes. */
  lookersAt(definition: KindDefinition, operation: Operation, subresource: string): Lookers | undefined {
    let ofKind = this.#lookers.get(definition);
    if (!ofKind) this.#lookers.set(definition, (ofKind = new Map()));
    const write = subresource === '' ? operation : `${operation}/${subresource}`;
    if (!ofKind.has(write)) ofKind.set(write, this.#find(definition, operation, subresource));
    return ofKind.get(write);
  }

  #find(definition: KindDefinition, operation: Operation, subresource: string): Lookers | undefined {
    const looking = this.plugIns.filter(
      (plugIn) =>
        (!plugIn.isFor || this.included.includes(plugIn)) && plugIn.looksAt({ definition, operation, subresource }),
    );
    if (looking.length === 0) return undefined;
    return {
      change: looking.filter((plugIn) => plugIn.change !== undefined),
      complete: looking.filter((plugIn) => plugIn.complete !== undefined),
      check: looking.filter((plugIn) => plugIn.check !== undefined),
      reserve: looking.filter((plugIn) => plugIn.reserve !== undefined),
      hasForeign: looking.some(({ isForeign }) => isForeign),
    };
  }
}

/** Whether the first stage is all there is: then the write needs no pipeline. */
export const areDoneAfterChange = ({ complete, check, reserve }: Lookers): boolean =>
  complete.length + check.length + reserve.length === 0;

/** Those that have something to do with this very object. */
export function concerned(lookers: Lookers, request: AdmissionRequest): Lookers {
  const isConcerned = (plugIn: AdmissionPlugIn) => !plugIn.letsPass?.(request);
  return { ...lookers, check: lookers.check.filter(isConcerned), reserve: lookers.reserve.filter(isConcerned) };
}

type Answer = KubeObject | undefined;

interface Progress {
  /** With the object as the plug-ins so far have left it. */
  readonly request: AdmissionRequest;
  readonly round: 1 | 2;
  readonly isAgain: boolean;
}

/**
 * First stage. Answers the request's own object where nobody changed it. After a change by foreign code all plug-ins see the object once more. Throws what plug-ins throw.
 * Most of them need no promise for most writes, and then there is none here.
 */
export function changed({ change }: Lookers, request: AdmissionRequest): Answer | Promise<Answer> {
  return changedFrom(0, change, { request, round: 1, isAgain: false });
}

function changedFrom(first: number, plugIns: readonly AdmissionPlugIn[], before: Progress): Answer | Promise<Answer> {
  let progress = before;
  for (let i = first; i < plugIns.length; i++) {
    const plugIn = plugIns[i]!;
    const soFar = progress;
    const answer = plugIn.change!(soFar.request, soFar.round);
    if (answer instanceof Promise)
      return answer.then((object) => changedFrom(i + 1, plugIns, after(soFar, plugIn, object)));
    progress = after(soFar, plugIn, answer);
  }
  const { request, round, isAgain } = progress;
  return isAgain && round === 1 ? changedFrom(0, plugIns, { request, round: 2, isAgain: false }) : request.object;
}

function after(progress: Progress, { isForeign = false }: AdmissionPlugIn, object: Answer): Progress {
  const { request, round, isAgain } = progress;
  if (object === undefined || object === request.object) return progress;
  return { request: { ...request, object }, round, isAgain: isAgain || isForeign };
}

/** Third stage. Throws what plug-ins throw. */
export async function checked({ check }: Lookers, request: AdmissionRequest): Promise<void> {
  for (const plugIn of check) await plugIn.check!(request);
}
