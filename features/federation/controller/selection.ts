/** The members that one Placement selects. It is kept up to date, so that a reconcile need not look at any others. */
import type { LabelPredicate } from '../../../schemas/meta/label-selector.js';
import type { Member } from './members.js';

export class Selection {
  readonly #members = new Map<string, Member>();
  #sorted: ReadonlyMap<string, Member> | undefined;

  constructor(
    readonly matches: LabelPredicate,
    members: readonly Member[],
  ) {
    for (const member of members) this.update(member.name, member);
  }

  /** In the order of their names. Later updates do not change the result. */
  get members(): ReadonlyMap<string, Member> {
    return (this.#sorted ??= sortedByName(this.#members));
  }

  /** `member` is undefined if it has left. */
  update(name: string, member: Member | undefined): void {
    if (member && this.matches(member.labels)) this.#members.set(name, member);
    else if (!this.#members.delete(name)) return;
    this.#sorted = undefined;
  }
}

export const sortedByName = (members: ReadonlyMap<string, Member>): ReadonlyMap<string, Member> =>
  new Map([...members].sort(([a], [b]) => (a < b ? -1 : 1)));
