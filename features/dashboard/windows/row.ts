/** Reduces an object to what tables and sums need. Pure. */
import type { Cell, KindDefinition } from '../../../schemas/kinds/kind.js';
import { amountsOf, podRequests } from '../../../schemas/kinds/pod/pod-requests.js';
import { DEFERRED_NOW, parseDeferredAge } from '../../../schemas/meta/human-duration.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { NodeFacts, ResourceAmounts } from '../../../schemas/windows/node-sums.js';
import { objectStatus } from '../../../health/object-status.js';
import type { ObjectStatus } from '../../../schemas/windows/row-health.js';
import type { WindowCell } from '../../../schemas/windows/window.js';
import { cellsOf } from '../../../gateway/table.js';

export interface Row extends ObjectStatus {
  readonly key: string;
  readonly cells: readonly WindowCell[];
  /** A pod's node. */
  readonly node: string | undefined;
  /** The requests of a pod that has not terminated, or what a node can allocate. */
  readonly amounts: (ResourceAmounts & Partial<NodeFacts['allocatable']>) | undefined;
  /** The object has changed or is gone. */
  isStale: boolean;
}

const CELL_LENGTH_MAX = 500;
/** More than the nodes of the largest cluster. A column with more distinct values gains little from sharing. */
const SHARED_VALUES_MAX = 8_192;

/** Lets rows share equal values. */
class SharedValues<T> {
  readonly #values = new Map<string, T>();

  get(text: string, create: (text: string) => T): T {
    const known = this.#values.get(text);
    if (known !== undefined) return known;
    const value = create(text);
    if (this.#values.size < SHARED_VALUES_MAX && text.length <= CELL_LENGTH_MAX) this.#values.set(text, value);
    return value;
  }
}

function toWindowCell(text: string): WindowCell {
  if (text.length <= CELL_LENGTH_MAX) return parseDeferredAge(text) ?? text;
  // Copied, because a slice retains the whole string.
  return Buffer.from(`${text.slice(0, CELL_LENGTH_MAX)}…`).toString();
}

export class RowFactory {
  readonly #cells: readonly SharedValues<WindowCell>[];
  readonly #texts = new SharedValues<string>();
  readonly #requests = new SharedValues<ResourceAmounts>();
  readonly #statusColumn: number;

  constructor(private readonly definition: KindDefinition) {
    this.#cells = definition.columns.map(() => new SharedValues());
    this.#statusColumn = definition.columns.findIndex(({ name }) => name.toLowerCase() === 'status');
  }

  create(key: string, object: KubeObject): Row {
    const { type } = this.definition;
    const cells = cellsOf(this.definition, object, DEFERRED_NOW).map((cell, column) => this.#share(cell, column));
    const printed = cells[this.#statusColumn];
    const { status, health } = objectStatus(type, object, typeof printed === 'string' ? printed : '');
    const node = type === 'pods' ? this.#texts.get(object['spec'].nodeName ?? '', String) : undefined;
    const amounts = this.#amountsOf(object);
    return { key, cells, status: this.#texts.get(status, String), health, node, amounts, isStale: false };
  }

  #share(cell: Cell, column: number): WindowCell {
    return typeof cell === 'string' ? this.#cells[column]!.get(cell, toWindowCell) : cell;
  }

  #amountsOf({ spec, status }: KubeObject): Row['amounts'] {
    if (this.definition.type === 'nodes') {
      const { cpu = 0, memory = 0, pods = 0 } = amountsOf(status?.allocatable);
      return { cpuMillis: cpu, memoryBytes: memory, pods };
    }
    if (this.definition.type !== 'pods' || isTerminalPhase(status?.phase)) return undefined;
    const { cpu = 0, memory = 0 } = podRequests(spec);
    return this.#requests.get(`${cpu} ${memory}`, () => ({ cpuMillis: cpu, memoryBytes: memory }));
  }
}
