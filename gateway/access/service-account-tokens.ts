/**
 * Issues and verifies service account tokens: JWTs with Kubernetes' claims, signed with the cluster's key or with one
 * that the administrator supplies.
 */
import { createHash, createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { Delegation } from './delegation.js';
import type { TokenIssuer, TokenSubject } from '../verbs/token-request.js';
import type { TokenVerifier } from './authenticator.js';
import type { RecordStore } from './certificates.js';
import { type IssuerKey, isSignedBy, parseWebToken } from './jwt/web-token.js';
import { convertLegacyClaims, isLegacyToken, legacyClaims } from './legacy-claims.js';
import { type Claims, claimsFor, credentialOf, ISSUER, userOf } from './service-account-claims.js';
import { algorithmOf, type SigningAlgorithm, type TokenRules } from './token-rules.js';
import type { User } from './user.js';

const RECORD = 'keys/service-accounts';
const CACHED_USERS_MAX = 4096;
/** Tolerance for clock skew. */
const LEEWAY_SECONDS = 60;

/** The issuer and audience of delegated tokens, so that nothing takes one for a service account token. */
const DELEGATION = 'troupe.dev/delegation';
/** Longer than the longest run of Helm. The token usually expires earlier, with the objects that it is bound to. */
const DELEGATION_SECONDS = 6 * 3_600;

/** The resource types that a token can be bound to, by claim. */
const TYPES = { serviceaccount: 'serviceaccounts', pod: 'pods', secret: 'secrets', node: 'nodes' } as const;
const CLAIMS = Object.keys(TYPES) as (keyof typeof TYPES)[];

/** Whether the object that a token is bound to still exists with the same UID. */
export type BoundObjectCheck = (
  type: (typeof TYPES)[keyof typeof TYPES],
  namespace: string | undefined,
  name: string,
  uid: string,
) => boolean | Promise<boolean>;

const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url');

function newKey(): Buffer {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return Buffer.from(privateKey.export({ type: 'pkcs8', format: 'pem' }));
}

/** Derives the key ID as Kubernetes does. */
const keyIdOf = (key: KeyObject): string =>
  createHash('sha256')
    .update(key.export({ type: 'spki', format: 'der' }))
    .digest('base64url');

export class ServiceAccountTokens implements TokenIssuer, TokenVerifier {
  readonly issuer: string;
  readonly audiences: readonly string[];
  readonly keys: readonly object[];
  readonly keysUrl: string | undefined;
  readonly secondsMax: number | undefined;
  readonly #signer: KeyObject;
  readonly #algorithm: SigningAlgorithm;
  readonly #known: readonly IssuerKey[];
  readonly #header: string;
  /** Caches the tokens whose signature has been verified. */
  readonly #checked = new Map<string, { claims: Claims; user: User }>();

  constructor(
    /** The cluster's private key. */
    own: KeyObject,
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly checkBoundObject: BoundObjectCheck,
    { issuers, signer = own, verifiers = [createPublicKey(own)], keysUrl, secondsMax }: TokenRules = { issuers: [] },
  ) {
    this.audiences = [...new Set([...issuers, ISSUER])];
    this.issuer = this.audiences[0]!;
    this.keysUrl = keysUrl;
    this.secondsMax = secondsMax;
    this.#signer = signer;
    this.#algorithm = algorithmOf(signer);
    const known = new Map([createPublicKey(signer), ...verifiers].map((key) => [keyIdOf(key), key]));
    this.#known = Array.from(known, ([id, key]) => ({ id, key }));
    this.keys = this.#known.map(({ id: kid, key }) => {
      return { use: 'sig', kid, alg: algorithmOf(key).name, ...key.export({ format: 'jwk' }) };
    });
    this.#header = encode({ alg: this.#algorithm.name, kid: this.#known[0]!.id, typ: 'JWT' });
  }

  /** Loads the cluster's key, creating it on the first start. */
  static async open(
    records: RecordStore,
    clock: Clock,
    random: Random,
    stillExists: BoundObjectCheck,
    rules?: TokenRules,
  ): Promise<ServiceAccountTokens> {
    const key = (await records.getRecord(RECORD)) ?? (await records.putRecordIfAbsent(RECORD, newKey()));
    return new ServiceAccountTokens(createPrivateKey(Buffer.from(key)), clock, random, stillExists, rules);
  }

  issue(subject: TokenSubject): ReturnType<TokenIssuer['issue']> {
    if (subject.isLegacy) {
      const token = this.#signToken(legacyClaims(subject));
      return { token, expiresAtMs: Number.POSITIVE_INFINITY, audiences: this.audiences, credential: '' };
    }
    const issuedAt = Math.floor(this.clock.now() / 1000);
    const { claims, reportedExpiry } = claimsFor(subject, issuedAt, this.random.uuid(), this);
    return {
      token: this.#signToken(claims),
      expiresAtMs: reportedExpiry * 1000,
      audiences: claims.aud,
      credential: credentialOf(claims),
    };
  }

  /** Issues a token for any user, which DelegatedTokens verifies. */
  delegate(delegation: Delegation): string {
    const exp = Math.floor(this.clock.now() / 1000) + DELEGATION_SECONDS;
    return this.#signToken({ iss: DELEGATION, aud: [DELEGATION], exp, delegation });
  }

  /** Checks the signature and the expiry, but not the objects that the token is bound to. */
  readDelegation(token: string): Delegation | undefined {
    const parsed = parseWebToken(token);
    if (parsed?.claims['iss'] !== DELEGATION || !this.#known.some((key) => isSignedBy(parsed, key))) return undefined;
    const { exp, delegation } = parsed.claims as { exp: number; delegation: Delegation };
    return this.clock.now() / 1000 > exp ? undefined : delegation;
  }

  #signToken(claims: object): string {
    const text = `${this.#header}.${encode(claims)}`;
    const signature = sign(this.#algorithm.hash, Buffer.from(text), { key: this.#signer, dsaEncoding: 'ieee-p1363' });
    return `${text}.${signature.toString('base64url')}`;
  }

  async verify(token: string): Promise<User | undefined> {
    return (await this.review(token, []))?.user;
  }

  async review(token: string, wanted: readonly string[]): ReturnType<TokenIssuer['review']> {
    const known = this.#checked.get(token) ?? this.#check(token);
    if (!known) return undefined;
    const { claims, user } = known;
    const nowSeconds = this.clock.now() / 1000;
    if (nowSeconds > claims.exp + LEEWAY_SECONDS || nowSeconds < claims.nbf - LEEWAY_SECONDS) return undefined;
    const audiences = claims.aud.filter((name) => (wanted.length > 0 ? wanted : this.audiences).includes(name));
    if (audiences.length === 0 || !(await this.#isAlive(claims))) return undefined;
    return { user, audiences };
  }

  async #isAlive(claims: Claims): Promise<boolean> {
    const { namespace, ...bound } = claims['kubernetes.io'];
    for (const claim of CLAIMS) {
      const object = bound[claim];
      // In a pod-bound token the node claim is informational, so the node need not exist.
      if (!object || (claim === 'node' && bound.pod)) continue;
      const objectNamespace = claim === 'node' ? undefined : namespace;
      if (!(await this.checkBoundObject(TYPES[claim], objectNamespace, object.name, object.uid ?? ''))) return false;
    }
    return true;
  }

  #check(token: string): { claims: Claims; user: User } | undefined {
    const parsed = parseWebToken(token);
    if (!parsed || !this.#known.some((key) => isSignedBy(parsed, key))) return undefined;
    // The signature shows that we issued these claims, so their shape can be trusted.
    const claims = isLegacyToken(parsed.claims)
      ? convertLegacyClaims(parsed.claims, this.issuer, this.audiences)
      : (parsed.claims as unknown as Claims);
    if (!this.audiences.includes(claims.iss)) return undefined;
    const checked = { claims, user: userOf(claims) };
    if (this.#checked.size >= CACHED_USERS_MAX) this.#checked.clear();
    this.#checked.set(token, checked);
    return checked;
  }
}
