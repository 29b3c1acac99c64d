import { overloadsOf } from '../library/functions.js';
import type { Overload } from '../library/overload.js';
import type {
  Call,
  Expression,
  Fold,
  Identifier,
  ListLiteral,
  MapLiteral,
  ObjectLiteral,
  Select,
} from '../syntax/expression.js';
import { qualifiedName } from '../syntax/parser.js';
import type { SourceError } from '../syntax/source-errors.js';
import { Bindings, moreGeneral } from '../types/bindings.js';
import {
  BOOL,
  BYTES,
  type CelType,
  composite,
  DOUBLE,
  DYN,
  ERROR,
  INT,
  listOf,
  mapOf,
  NULL,
  optionalOf,
  parameter,
  STRING,
  typeText,
  UINT,
  unwrapped,
} from '../types/type.js';
import { typeNameOf } from '../values/type-name.js';
import type { Value } from '../values/value.js';
import { typeOfName } from './type-names.js';

const literalTypes: Readonly<Record<string, CelType>> = {
  null_type: NULL,
  bool: BOOL,
  int: INT,
  uint: UINT,
  double: DOUBLE,
  string: STRING,
  bytes: BYTES,
};

const REPEATED_MAX = 100;

const literalType = (value: Value) => literalTypes[typeNameOf(value)] ?? DYN;

/** Resolves the type name in an object literal (`Type{field: value}`). */
export type ObjectTypes = (name: string) => CelType | undefined;

/** Annotates each node with its type, and each call with its matching overloads. Error messages match cel-go's. */
export function checkTypes(
  expression: Expression,
  variables: ReadonlyMap<string, CelType>,
  objectTypes: ObjectTypes = () => undefined,
): SourceError[] {
  const checker = new Checker(variables, objectTypes);
  checker.check(expression);
  checker.resolveTypes();
  return checker.errors;
}

class Checker {
  readonly errors: SourceError[] = [];
  private readonly bindings = new Bindings();
  private readonly nodes: Expression[] = [];
  /** The errors inside each node. Recorded only while the total is below `REPEATED_MAX`. */
  private readonly failed = new Map<Expression, readonly SourceError[]>();
  private parameters = 0;

  constructor(
    private variables: ReadonlyMap<string, CelType>,
    private readonly objectTypes: ObjectTypes,
  ) {}

  /** Resolves the type parameters that remain in node types once inference is complete. */
  resolveTypes(): void {
    for (const node of this.nodes) node.type = this.bindings.resolve(node.type!, true);
  }

  /**
   * A node that appears twice in the tree (the target of `optMap`) is checked once, but its errors are reported twice,
   * as in cel-go.
   */
  check(node: Expression): CelType {
    const before = this.errors.length;
    if (node.type) {
      if (before < REPEATED_MAX) this.errors.push(...(this.failed.get(node) ?? []));
      return node.type;
    }
    node.type = this.typeOf(node);
    this.nodes.push(node);
    if (this.errors.length > before && before < REPEATED_MAX) this.failed.set(node, this.errors.slice(before));
    return node.type;
  }

  private typeOf(node: Expression): CelType {
    switch (node.kind) {
      case 'literal':
        return literalType(node.value);
      case 'identifier':
        return this.named(node) ?? this.undeclared(node.at, node.name);
      case 'select':
        return this.select(node);
      case 'call':
        return this.call(node);
      case 'list':
        return this.list(node);
      case 'map':
        return this.map(node);
      case 'fold':
        return this.fold(node);
      case 'object':
        return this.object(node);
    }
  }

  private fail(at: number, message: string): CelType {
    this.errors.push({ at, message });
    return ERROR;
  }

  private undeclared(at: number, name: string): CelType {
    return this.fail(at, `undeclared reference to '${name}' (in container '')`);
  }

  private mismatch(at: number, wanted: CelType, found: CelType): CelType {
    return this.fail(at, `expected type '${typeText(wanted)}' but found '${typeText(found)}'`);
  }

  private fresh(): CelType {
    return parameter(`_var${this.parameters++}`);
  }

  /** Resolves an identifier as a variable or a type name. */
  private named(node: Identifier): CelType | undefined {
    const plain = node.name.replace(/^\./, '');
    const variable = this.variables.get(plain);
    if (variable) return variable;
    const type = typeOfName(plain);
    if (type) node.typeName = plain;
    return type;
  }

  private select(node: Select): CelType {
    const name = qualifiedName(node)?.replace(/^\./, '');
    const type = name === undefined ? undefined : typeOfName(name);
    if (type) {
      node.typeName = name;
      return type;
    }
    const operand = this.bindings.resolve(this.check(node.operand));
    const inner = unwrapped(operand);
    const field = this.fieldOf(node, inner ?? operand);
    if (node.mode === 'has') return BOOL;
    return this.bindings.resolve(inner || node.mode === 'optional' ? optionalOf(field) : field);
  }

  private fieldOf(node: Select, type: CelType): CelType {
    if (type.kind === 'map') return type.of[1]!;
    if (type.kind === 'object') {
      if (!type.fieldOf) return this.fail(node.at, `unexpected failed resolution of '${type.name}'`);
      return type.fieldOf(node.field) ?? this.fail(node.at, `undefined field '${node.field}'`);
    }
    if (type.kind === 'parameter') this.bindings.assign(DYN, type);
    else if (type.kind !== 'dyn' && type.kind !== 'error') {
      this.fail(node.at, `type '${typeText(type)}' does not support field selection`);
    }
    return DYN;
  }

  private call(node: Call): CelType {
    const args = node.args.map((arg) => this.check(arg));
    if (node.name === '_&&_' || node.name === '_||_') return this.logical(node, args);
    const prefix = node.target && qualifiedName(node.target);
    const joined = prefix === undefined ? undefined : `${prefix}.${node.name}`;
    if (joined !== undefined && overloadsOf(joined)) {
      node.name = joined;
      node.target = undefined;
    }
    if (node.target) args.unshift(this.check(node.target));
    const overloads = overloadsOf(node.name.replace(/^\./, ''));
    return overloads ? this.resolve(node, overloads, args) : this.undeclared(node.at, node.name);
  }

  private logical(node: Call, types: readonly CelType[]): CelType {
    const wrong = types.map(
      (type, i) => !this.bindings.assign(type, BOOL) && this.mismatch(node.args[i]!.at, BOOL, type),
    );
    return wrong.some(Boolean) ? ERROR : BOOL;
  }

  private resolve(node: Call, overloads: readonly Overload[], args: readonly CelType[]): CelType {
    const isMember = node.target !== undefined;
    const matching: Overload[] = [];
    let result: CelType | undefined;
    for (const overload of overloads) {
      if (overload.isMember !== isMember || overload.parameters.length !== args.length) continue;
      const names = new Map<string, CelType>();
      const wanted = overload.parameters.map((type) => this.instantiate(type, names));
      if (!this.bindings.assignAll(args, wanted)) continue;
      matching.push(overload);
      const type = this.bindings.resolve(this.instantiate(overload.result, names));
      result = result === undefined || typeText(result) === typeText(type) ? type : DYN;
    }
    node.overloads = matching;
    return result ?? this.noOverload(node, args, isMember);
  }

  private noOverload(node: Call, args: readonly CelType[], isMember: boolean): CelType {
    const texts = args.map((type) => typeText(this.bindings.resolve(type, true)));
    const receiver = isMember ? `${texts.shift()}.` : '';
    return this.fail(
      node.at,
      `found no matching overload for '${node.name}' applied to '${receiver}(${texts.join(', ')})'`,
    );
  }

  /** Instantiates a generic type with fresh type parameters for one call. */
  private instantiate(type: CelType, names: Map<string, CelType>): CelType {
    if (type.kind === 'parameter') {
      const known = names.get(type.name) ?? this.fresh();
      names.set(type.name, known);
      return known;
    }
    return type.of.length === 0
      ? type
      : composite(type.kind, type.name, ...type.of.map((part) => this.instantiate(part, names)));
  }

  /** An item marked with `?` must be an optional. */
  private optionalItem(node: Expression): CelType {
    const type = this.check(node);
    const inner = unwrapped(type);
    if (!inner && type.kind !== 'dyn') this.mismatch(node.at, optionalOf(type), type);
    return inner ?? type;
  }

  /** Mixed types are reported later (literals.ts), because the arguments of `format` may be mixed. */
  private joined(before: CelType | undefined, type: CelType): CelType {
    if (!before) return type;
    return this.bindings.assign(before, type) ? moreGeneral(before, type) : DYN;
  }

  private list(node: ListLiteral): CelType {
    let type: CelType | undefined;
    for (const [i, item] of node.items.entries()) {
      type = this.joined(type, node.optional.has(i) ? this.optionalItem(item) : this.check(item));
    }
    return listOf(type ?? this.fresh());
  }

  private map(node: MapLiteral): CelType {
    let keys: CelType | undefined;
    let values: CelType | undefined;
    for (const { key, value, optional } of node.entries) {
      keys = this.joined(keys, this.check(key));
      values = this.joined(values, optional ? this.optionalItem(value) : this.check(value));
    }
    return mapOf(keys ?? this.fresh(), values ?? this.fresh());
  }

  private object(node: ObjectLiteral): CelType {
    const type = this.objectTypes(node.name.replace(/^\./, ''));
    if (!type) return this.undeclared(node.at, node.name);
    for (const { name, value, optional } of node.fields) {
      const given = optional ? this.optionalItem(value) : this.check(value);
      const wanted = type.fieldOf?.(name);
      if (!wanted) this.fail(value.at, `undefined field '${name}'`);
      else if (!this.bindings.assign(given, wanted)) {
        const [expected, actual] = [typeText(wanted), typeText(this.bindings.resolve(given, true))];
        this.fail(value.at, `expected type of field '${name}' is '${expected}' but provided type is '${actual}'`);
      }
    }
    return type;
  }

  private fold(node: Fold): CelType {
    const range = this.bindings.resolve(this.check(node.range));
    const carried = this.check(node.start);
    const outer = this.variables;
    this.variables = new Map(outer).set(node.accumulator, carried);
    const around = this.variables;
    const types = this.iterated(node, range);
    this.variables = new Map(around);
    for (const [i, name] of node.variables.entries()) (this.variables as Map<string, CelType>).set(name, types[i]!);
    this.expectType(node.condition, BOOL);
    this.expectType(node.step, carried);
    this.variables = around;
    const result = this.check(node.result);
    this.variables = outer;
    return this.bindings.resolve(result);
  }

  private expectType(node: Expression, type: CelType): void {
    const found = this.check(node);
    if (!this.bindings.assign(type, found)) this.mismatch(node.at, type, found);
  }

  /** Returns the types of the comprehension's iteration variables. */
  private iterated(node: Fold, range: CelType): CelType[] {
    if (range.kind === 'list') return node.variables.length === 2 ? [INT, range.of[0]!] : [range.of[0]!];
    if (range.kind === 'map') return [...range.of];
    if (range.kind === 'dyn' || range.kind === 'error' || range.kind === 'parameter') {
      this.bindings.assign(DYN, range);
      return [DYN, DYN];
    }
    const message = `expression of type '${typeText(range)}' cannot be range of a comprehension (must be list, map, or dynamic)`;
    return [this.fail(node.range.at, message), ERROR];
  }
}
