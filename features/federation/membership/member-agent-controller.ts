/** Runs this cluster's federation agent while its service account exists, which `troupe federation join` creates. */
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { AGENT_NAME, AGENT_NAMESPACE } from '../../../schemas/federation/membership.js';
import { keyOf } from '../../../schemas/meta/object.js';

/** Resolves when the signal aborts. */
export type RunMemberAgent = (accountUid: string, signal: AbortSignal) => Promise<void>;

const KEY = keyOf(AGENT_NAMESPACE, AGENT_NAME);

const accountView: ViewSpec<string> = {
  type: 'serviceaccounts',
  concerns: (key) => key === KEY,
  project: ({ metadata }) => metadata.uid,
};

export class MemberAgentController implements Controller {
  readonly name = 'member-agent-controller';
  readonly concurrency = 1;
  #context!: ControllerContext;
  #accounts!: View<string>;
  #running: { readonly uid: string; readonly stopping: AbortController } | undefined;

  constructor(private readonly run: RunMemberAgent) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#accounts = await context.views.of(accountView);
    context.watch(this.#accounts, () => [KEY]);
  }

  async reconcile(): Promise<Outcome> {
    const uid = this.#accounts.get(KEY);
    if (uid === this.#running?.uid) return done;
    this.stop();
    if (uid === undefined) return done;
    this.#running = { uid, stopping: new AbortController() };
    this.run(uid, this.#running.stopping.signal).catch((error: Error) =>
      this.#context.logger.error({ error: error.message }, 'failed to run the federation agent'),
    );
    return done;
  }

  stop(): void {
    this.#running?.stopping.abort();
    this.#running = undefined;
  }
}
