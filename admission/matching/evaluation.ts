/** Evaluates the CEL expressions of a policy or a webhook for one write, within a shared cost budget. */
import type { Authorizer } from '../../schemas/cel/values/authorizer.js';
import { plainValue } from '../../schemas/cel/values/plain.js';
import { Failure } from '../../schemas/cel/values/failure.js';
import { MapValue } from '../../schemas/cel/values/map-value.js';
import { Extension, type Value } from '../../schemas/cel/values/value.js';
import type { Compiled } from '../../schemas/kinds/admission/admission-expression.js';
import type { PolicyVariables } from '../../schemas/kinds/admission/policy-variables.js';

/** The variables that expressions can use. All but `authorizer` are JSON values. */
export interface CelVariables {
  readonly object: unknown;
  readonly oldObject: unknown;
  readonly namespaceObject: unknown;
  readonly request: unknown;
  readonly authorizer: Authorizer;
  readonly params?: unknown;
}

/** The cost limit of one expression: about 100 ms. */
const CALL_COST_MAX = 1_000_000;

export type EvaluationResult = { readonly value: Value } | { readonly error: string };

/** The budget is exhausted, so no further expressions are evaluated. */
export class BudgetError extends Error {
  constructor() {
    super('validation failed due to running out of cost budget, no further validation rules will be run');
  }
}

export class Evaluation {
  readonly #values: ReadonlyMap<string, Value>;

  /** `budget` is in CEL cost units. A million take about 100 ms. */
  constructor(
    facts: CelVariables,
    private readonly variables: PolicyVariables,
    private budget: number,
  ) {
    const values = new Map(
      Object.entries(facts).map(([name, fact]) => [name, fact instanceof Extension ? fact : plainValue(fact)]),
    );
    this.#values = values.set('variables', new NamedValues(variables.compiled, (compiled) => this.#valueOf(compiled)));
  }

  /** The remaining budget. Evaluation stops when it is negative. */
  get remainingBudget(): number {
    return this.budget;
  }

  /** `known` are the variables that the expression was compiled with. Throws BudgetError. */
  evaluate(compiled: Compiled, text: string, known = this.variables.known): EvaluationResult {
    if ('error' in compiled) return { error: `compilation error: ${compiled.error}` };
    const result = this.#run(compiled, known);
    if (this.budget < 0) throw new BudgetError();
    return 'failure' in result ? { error: `expression '${text}' resulted in error: ${result.failure}` } : result;
  }

  #run({ expression }: Extract<Compiled, { expression: unknown }>, known: PolicyVariables['known']) {
    const values = Array.from(known.keys(), (name) => this.#values.get(name));
    const limit = Math.min(CALL_COST_MAX, Math.max(0, this.budget));
    const result = expression.evaluate(values, limit);
    const isOverBudget = 'failure' in result && result.isOverBudget;
    this.budget -= isOverBudget ? Math.max(result.cost, limit + 1) : result.cost;
    return result;
  }

  #valueOf(compiled: Compiled): Value {
    if ('error' in compiled) throw new Failure(`fails to compile: ${compiled.error}`);
    const result = this.#run(compiled, this.variables.known);
    if ('failure' in result) throw new Failure(`fails to evaluate: ${result.failure}`);
    return result.value;
  }
}

/** The `variables` map. Each variable is evaluated once, when an expression first reads it. */
class NamedValues extends MapValue {
  readonly #found = new Map<string, Value>();

  constructor(
    private readonly compiled: PolicyVariables['compiled'],
    private readonly evaluate: (compiled: Compiled) => Value,
  ) {
    super();
  }

  get size(): number {
    return this.compiled.size;
  }

  keys(): string[] {
    return [...this.compiled.keys()];
  }

  find(key: Value): Value | undefined {
    const compiled = typeof key === 'string' ? this.compiled.get(key) : undefined;
    if (typeof key !== 'string' || !compiled) return undefined;
    let value = this.#found.get(key);
    if (value === undefined) this.#found.set(key, (value = this.#compute(key, compiled)));
    return value;
  }

  #compute(name: string, compiled: Compiled): Value {
    try {
      return this.evaluate(compiled);
    } catch (failure) {
      if (!(failure instanceof Failure)) throw failure;
      throw new Failure(`composited variable ${JSON.stringify(name)} ${failure.message}`);
    }
  }
}
