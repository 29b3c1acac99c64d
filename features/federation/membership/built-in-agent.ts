/** Runs a federation's agent inside a Troupe member, as its service account. Its code is loaded only in members. */
import type { RunMemberAgent } from './member-agent-controller.js';
import { proxyVariablesOf } from '../../../bus/dial/proxy.js';
import type { ServiceAccountTokens } from '../../../gateway/access/service-account-tokens.js';
import type { ApiAccess } from '../../../client/transport/api-endpoint.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { AGENT_NAME, AGENT_NAMESPACE } from '../../../schemas/federation/membership.js';
import type { ProcessPorts } from '../../../server/process/process-ports.js';

const TOKEN_SECONDS = 3_600;
/** How long the address and the token are reused. A gateway that has stopped is replaced after this time. */
const ACCESS_MS = 5_000;

interface MemberApi {
  url(): Promise<string>;
  caPem(): string;
}

/** The agent's access to its own cluster. The token is renewed on use, after half of its lifetime. */
export function agentEndpoint(
  clock: Clock,
  api: MemberApi,
  tokens: Pick<ServiceAccountTokens, 'issue'>,
  accountUid: string,
): () => Promise<ApiAccess> {
  const serviceAccount = { name: AGENT_NAME, uid: accountUid };
  let token = { text: '', renewAtMs: 0 };
  let known: { readonly access: ApiAccess; readonly untilMs: number } | undefined;
  return async () => {
    if (known && clock.monotonic() < known.untilMs) return known.access;
    if (clock.now() >= token.renewAtMs) {
      const issued = tokens.issue({ namespace: AGENT_NAMESPACE, serviceAccount, expirationSeconds: TOKEN_SECONDS });
      token = { text: issued.token, renewAtMs: (clock.now() + issued.expiresAtMs) / 2 };
    }
    const access = { url: await api.url(), tls: { ca: api.caPem() }, authorization: `Bearer ${token.text}` };
    known = { access, untilMs: clock.monotonic() + ACCESS_MS };
    return access;
  };
}

export function builtInAgent(
  { clock, random, turn, logger }: ProcessPorts,
  api: MemberApi,
  tokens: Pick<ServiceAccountTokens, 'issue'>,
): RunMemberAgent {
  return async (accountUid, signal) => {
    const { runAgent } = await import('../member-agent/transport/run-agent.js');
    const endpoint = agentEndpoint(clock, api, tokens, accountUid);
    await runAgent(
      { clock, random, turn, logger, endpoint, proxy: proxyVariablesOf(process.env), isBuiltIn: true },
      signal,
    );
  };
}
