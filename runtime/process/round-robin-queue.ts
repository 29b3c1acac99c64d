/** A queue whose groups, usually namespaces, take turns. Each group is first in, first out. */

interface Link<T> {
  readonly item: T;
  next: Link<T> | undefined;
}

interface Group<T> {
  readonly name: string;
  first: Link<T>;
  last: Link<T>;
  size: number;
  next: Group<T> | undefined;
}

export class RoundRobinQueue<T> {
  /** Only groups that have items. They are linked in the order of their next turns. */
  readonly #groups = new Map<string, Group<T>>();
  #first: Group<T> | undefined;
  #last: Group<T> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  sizeOf(name: string): number {
    return this.#groups.get(name)?.size ?? 0;
  }

  push(name: string, item: T): void {
    const link: Link<T> = { item, next: undefined };
    const known = this.#groups.get(name);
    this.#size++;
    if (known) {
      known.last = known.last.next = link;
      known.size++;
      return;
    }
    const group: Group<T> = { name, first: link, last: link, size: 1, next: undefined };
    this.#groups.set(name, group);
    this.#append(group);
  }

  /** Takes the next item. Groups that `isPassedOver` selects keep their places. */
  shift(isPassedOver?: (name: string) => boolean): T | undefined {
    let before: Group<T> | undefined;
    let group = this.#first;
    while (group && isPassedOver?.(group.name)) [before, group] = [group, group.next];
    if (!group) return undefined;
    if (before) before.next = group.next;
    else this.#first = group.next;
    if (!group.next) this.#last = before;
    const { item, next } = group.first;
    this.#size--;
    group.size--;
    if (next) {
      group.first = next;
      this.#append(group);
    } else this.#groups.delete(group.name);
    return item;
  }

  #append(group: Group<T>): void {
    group.next = undefined;
    if (this.#last) this.#last.next = group;
    else this.#first = group;
    this.#last = group;
  }
}
