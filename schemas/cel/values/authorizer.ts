/**
 * The CEL values for authorization checks:
 * `authorizer.group('apps').resource('deployments').check('create').allowed()`.
 */
import { noSuchOverload } from './failure.js';
import { Extension, type Value } from './value.js';

export interface AccessUser {
  readonly name: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** An access check, in the form that the request authorizer takes. */
export interface AccessQuestion {
  readonly user: AccessUser;
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string | undefined;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  /** For non-resource URLs. */
  readonly path?: string;
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
}

export interface AccessAnswer {
  readonly allowed: boolean;
  readonly reason: string;
  /** An error that occurred during the check. */
  readonly error?: string | undefined;
}

/** Anything that this throws aborts the evaluation and propagates to its caller. */
export type CheckAccess = (question: AccessQuestion) => AccessAnswer;

const NOTHING = {
  group: '',
  version: '',
  resource: '',
  subresource: undefined,
  namespace: undefined,
  name: undefined,
} as const;

type AccessTarget = Omit<AccessQuestion, 'user' | 'verb'>;

/** Authorization values cannot be compared. */
abstract class AuthorizationValue extends Extension {
  equals(): boolean {
    return noSuchOverload();
  }
}

export class Authorizer extends AuthorizationValue {
  readonly typeName = 'kubernetes.authorization.Authorizer';

  /** `requestResource` is the resource of the request being admitted. */
  constructor(
    readonly user: AccessUser,
    private readonly checkAccess: CheckAccess,
    private readonly requestResource?: Partial<AccessTarget>,
  ) {
    super();
  }

  override field(name: string): Value | undefined {
    if (name !== 'requestResource' || !this.requestResource) return undefined;
    return new ResourceCheck(this, { ...NOTHING, version: '*', ...this.requestResource });
  }

  of(user: AccessUser): Authorizer {
    return new Authorizer(user, this.checkAccess);
  }

  decide(verb: string, target: AccessTarget): Decision {
    return new Decision(this.checkAccess({ user: this.user, verb, ...target }));
  }
}

export class PathCheck extends AuthorizationValue {
  readonly typeName = 'kubernetes.authorization.PathCheck';

  constructor(
    private readonly authorizer: Authorizer,
    private readonly path: string,
  ) {
    super();
  }

  check(verb: string): Decision {
    return this.authorizer.decide(verb, { ...NOTHING, path: this.path });
  }
}

export class GroupCheck extends AuthorizationValue {
  readonly typeName = 'kubernetes.authorization.GroupCheck';

  constructor(
    private readonly authorizer: Authorizer,
    private readonly group: string,
  ) {
    super();
  }

  resource(resource: string): ResourceCheck {
    return new ResourceCheck(this.authorizer, { ...NOTHING, group: this.group, version: '*', resource });
  }
}

export class ResourceCheck extends AuthorizationValue {
  readonly typeName = 'kubernetes.authorization.ResourceCheck';

  constructor(
    private readonly authorizer: Authorizer,
    private readonly target: AccessTarget,
  ) {
    super();
  }

  with(some: Partial<AccessTarget>): ResourceCheck {
    return new ResourceCheck(this.authorizer, { ...this.target, ...some });
  }

  check(verb: string): Decision {
    return this.authorizer.decide(verb, this.target);
  }
}

export class Decision extends AuthorizationValue {
  readonly typeName = 'kubernetes.authorization.Decision';

  constructor(readonly answer: AccessAnswer) {
    super();
  }
}
