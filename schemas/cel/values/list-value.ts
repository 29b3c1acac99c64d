import { OverBudget } from './failure.js';
import type { Key } from './map-value.js';
import type { Value } from './value.js';

/**
 * For lists with x-kubernetes-list-type `set` or `map`, `==` and `+` go by the keys of the items instead of their
 * order.
 */
export interface ListKeys {
  readonly type: 'set' | 'map';
  /** Returns equal keys for items with the same identity. */
  keyOf(item: Value): Key | undefined;
}

export abstract class ListValue {
  abstract readonly size: number;
  readonly keys?: ListKeys;

  /** `index` must be in range. */
  abstract at(index: number): Value;
}

/** A list built by an expression. */
export class ItemList extends ListValue {
  constructor(
    readonly items: Value[],
    override readonly keys?: ListKeys,
  ) {
    super();
  }

  get size(): number {
    return this.items.length;
  }

  at(index: number): Value {
    return this.items[index]!;
  }
}

/** A list in an API object. Its items are converted to CEL values on access. */
export class DataList extends ListValue {
  constructor(
    private readonly raw: readonly unknown[],
    private readonly adapt: (raw: unknown) => Value,
    override readonly keys?: ListKeys,
  ) {
    super();
  }

  get size(): number {
    return this.raw.length;
  }

  at(index: number): Value {
    return this.adapt(this.raw[index]);
  }
}

const SIZE_MAX = 2 ** 31;

/** A view of two concatenated lists. Nothing is copied, because `+` costs one unit whatever their size. */
export class JoinedList extends ListValue {
  readonly size: number;

  constructor(
    private readonly first: ListValue,
    private readonly second: ListValue,
  ) {
    super();
    this.size = first.size + second.size;
    if (this.size > SIZE_MAX) throw new OverBudget(); // Joining a list with itself repeatedly doubles its size.
  }

  at(index: number): Value {
    return index < this.first.size ? this.first.at(index) : this.second.at(index - this.first.size);
  }
}
