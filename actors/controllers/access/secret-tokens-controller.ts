/**
 * Populates Secrets of type `kubernetes.io/service-account-token` and deletes them when their ServiceAccount is gone.
 * It never creates such a Secret:
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#manual-secret-management-for-serviceaccounts.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { TOKEN_SECRET } from '../../../schemas/kinds/access/token-use.js';
import { type KubeObject, keyOf, type ObjectKey, splitKey, type OwnershipInfo } from '../../../schemas/meta/object.js';
import { objectsView } from '../object-view.js';
import { unlessGone } from '../write-errors.js';

const SECRETS = 'secrets';
const ACCOUNTS = 'serviceaccounts';
const NAME = 'kubernetes.io/service-account.name';
const UID = 'kubernetes.io/service-account.uid';

/** Issues tokens that stay valid as long as their Secret and its ServiceAccount exist. */
export interface SecretTokens {
  issue(request: {
    readonly namespace: string;
    readonly serviceAccount: string;
    readonly secret: { readonly name: string; readonly uid: string };
  }): Promise<{ readonly token: string }>;
}

interface TokenSecret {
  readonly uid: string;
  readonly account: ObjectKey;
  /** '' until the Secret is filled. */
  readonly accountUid: string;
  readonly isFilled: boolean;
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

export class SecretTokensController implements Controller {
  readonly name = 'tokens-controller';
  readonly concurrency = 5;
  readonly #ca: string;
  readonly #spec: ViewSpec<TokenSecret>;
  #secrets!: View<TokenSecret>;
  #accounts!: View<OwnershipInfo>;

  constructor(
    private readonly tokens: SecretTokens,
    caCertificatePem: string,
  ) {
    this.#ca = base64(caCertificatePem);
    this.#spec = {
      type: SECRETS,
      concerns: (_, { type }) => type === TOKEN_SECRET,
      project: (secret) => this.#project(secret),
      indexes: { account: ({ account }) => [account] },
    };
  }

  #project({ metadata, data = {} }: KubeObject): TokenSecret {
    const { annotations = {}, namespace, uid } = metadata;
    const isFilled = Boolean(data['token'] && data['namespace']) && data['ca.crt'] === this.#ca;
    return { uid, account: keyOf(namespace, annotations[NAME] ?? ''), accountUid: annotations[UID] ?? '', isFilled };
  }

  async start(context: ControllerContext): Promise<void> {
    const { views } = context;
    [this.#secrets, this.#accounts] = await Promise.all([views.of(this.#spec), views.of(objectsView(ACCOUNTS))]);
    context.watch(this.#secrets, (_, key) => [key]);
    context.watchChanges(this.#accounts, ({ key, before, after }) =>
      before?.uid === after?.uid ? [] : this.#secretsOf(key),
    );
  }

  #secretsOf(account: ObjectKey): readonly ObjectKey[] {
    return [...this.#secrets.all()].flatMap(([key, secret]) => (secret.account === account ? [key] : []));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const secret = this.#secrets.get(key);
    if (!secret) return done;
    const uid = await this.#accountOf(secret, client);
    if (uid === undefined) await unlessGone(client.delete(SECRETS, key, { preconditions: { uid: secret.uid } }));
    else if (!secret.isFilled || !secret.accountUid) await this.#fill(key, secret, uid, client);
    return done;
  }

  /** Returns the ServiceAccount's UID. Falls back to the store, because the view may not have a new account yet. */
  async #accountOf({ account, accountUid }: TokenSecret, client: ResourceClient): Promise<string | undefined> {
    const matches = (uid: string | undefined) => uid !== undefined && (!accountUid || accountUid === uid);
    const seen = this.#accounts.get(account)?.uid;
    if (matches(seen)) return seen;
    const stored = (await client.read(ACCOUNTS, account))?.object.metadata.uid;
    return matches(stored) ? stored : undefined;
  }

  async #fill(
    key: ObjectKey,
    { uid, account }: TokenSecret,
    accountUid: string,
    client: ResourceClient,
  ): Promise<void> {
    const { namespace = '', name } = splitKey(key);
    const serviceAccount = splitKey(account).name;
    const { token } = await this.tokens.issue({ namespace, serviceAccount, secret: { name, uid } });
    const change = ({ metadata, data, ...secret }: KubeObject): KubeObject => ({
      ...secret,
      metadata: { ...metadata, annotations: { ...metadata.annotations, [UID]: accountUid } },
      data: { namespace: base64(namespace), ...data, token: data?.['token'] || base64(token), 'ca.crt': this.#ca },
    });
    await unlessGone(client.update(SECRETS, key, uid, change));
  }
}
