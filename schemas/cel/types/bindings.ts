import { type CelType, composite, DYN, sameType } from './type.js';

/** The kinds of type to which null can be assigned. */
export const nullable: ReadonlySet<string> = new Set(['opaque', 'object', 'duration', 'timestamp', 'null']);
const isWildcard = (type: CelType) => type.kind === 'dyn' || type.kind === 'error';

/** The types inferred so far for an expression's type parameters. */
export class Bindings {
  private readonly bound = new Map<string, CelType>();
  /** The undo log for a failed unification. Copying the map for each attempt would take quadratic time. */
  private trail: (readonly [name: string, before: CelType | undefined])[] = [];

  /**
   * Whether a value of type `from` is assignable to `to`. Binds type parameters if so, and changes nothing otherwise.
   */
  assign(from: CelType, to: CelType): boolean {
    return this.assignAll([from], [to]);
  }

  assignAll(from: readonly CelType[], to: readonly CelType[]): boolean {
    this.trail = [];
    if (from.length === to.length && from.every((type, i) => this.isAssignable(type, to[i]!))) return true;
    for (const [name, before] of this.trail.toReversed()) {
      if (before) this.bound.set(name, before);
      else this.bound.delete(name);
    }
    return false;
  }

  /** Substitutes bound type parameters. If `isFinal`, unbound ones become dyn. */
  resolve(type: CelType, isFinal = false): CelType {
    if (type.kind === 'parameter') {
      const bound = this.bound.get(type.name);
      if (bound) return this.resolve(bound, isFinal);
      return isFinal ? DYN : type;
    }
    if (type.of.length === 0) return type;
    const of = type.of.map((part) => this.resolve(part, isFinal));
    return of.every((part, i) => part === type.of[i]) ? type : composite(type.kind, type.name, ...of);
  }

  private bind(name: string, type: CelType): void {
    this.trail.push([name, this.bound.get(name)]);
    this.bound.set(name, type);
  }

  private isAssignable(from: CelType, to: CelType): boolean {
    if (to.kind === 'parameter') {
      const known = this.unify(to, from);
      if (known !== undefined) return known;
    }
    if (from.kind === 'parameter') return this.unify(from, to) ?? false;
    if (isWildcard(from) || isWildcard(to)) return true;
    if (from.kind === 'null') return nullable.has(to.kind);
    if (to.kind === 'null') return nullable.has(from.kind);
    if (from.kind === 'type') return to.kind === 'type';
    if (from.kind !== to.kind || from.name !== to.name || from.of.length !== to.of.length) return false;
    return from.of.every((part, i) => this.isAssignable(part, to.of[i]!));
  }

  /** Unifies a parameter with `type`. Returns undefined if the parameter is unbound and occurs inside `type`. */
  private unify(parameter: CelType, type: CelType): boolean | undefined {
    if (sameType(parameter, type)) return true;
    const bound = this.bound.get(parameter.name);
    if (!bound) {
      if (this.contains(type, parameter)) return undefined;
      this.bind(parameter.name, type);
      return true;
    }
    if (sameType(bound, type)) return true;
    if (!this.isAssignable(type, bound)) return false;
    const general = moreGeneral(type, bound);
    if (!this.contains(general, parameter)) this.bind(parameter.name, general);
    return true;
  }

  private contains(type: CelType, parameter: CelType): boolean {
    if (type.kind !== 'parameter') return type.of.some((part) => this.contains(part, parameter));
    if (type.name === parameter.name) return true;
    const bound = this.bound.get(type.name);
    return bound !== undefined && this.contains(bound, parameter);
  }
}

/** Returns the more general of two compatible types. */
export function moreGeneral(a: CelType, b: CelType): CelType {
  return isMoreGeneral(a, b) ? a : b;
}

function isMoreGeneral(a: CelType, b: CelType): boolean {
  if (a.kind === 'dyn' || a.kind === 'parameter') return true;
  if (b.kind === 'dyn' || b.kind === 'parameter' || a.kind !== b.kind) return false;
  if (a.kind === 'type') return true;
  return a.name === b.name && a.of.length === b.of.length && a.of.every((part, i) => isMoreGeneral(part, b.of[i]!));
}
