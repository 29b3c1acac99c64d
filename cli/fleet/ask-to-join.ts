/** The way to a control machine's door: who it is, is known from the token before the secret is shown. */
import { X509Certificate } from 'node:crypto';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import type { JoinToken } from '../../schemas/fleet/join-token.js';
import { authorityHash } from './fleet-authority.js';
import type { FleetFacts, JoinAnswer, JoinRequest } from './join-messages.js';
import { endedSentence } from './token-rules.js';

const deadlineMs = 10_000;
/** Joining waits until all servers know the machine. */
const joinDeadlineMs = 60_000;
const clockOffMaxMs = 5 * 60_000;

interface Heard {
  readonly code: number;
  readonly body: string;
  readonly timeMs: number;
  /** From where this machine has asked. */
  readonly localAddress: string;
  /** The server's certificate. */
  readonly shown: X509Certificate | undefined;
}

/** The server may hold the request for `waitMs` while its facts have the tag. */
interface LongPoll {
  readonly tag: string | undefined;
  readonly waitMs: number;
  readonly signal: AbortSignal;
}

export interface Door {
  readonly place: string;
  readonly facts: FleetFacts;
  readonly localAddress: string;
}

/** Tries all places. Throws one sentence. */
export async function findDoor(token: JoinToken, nowMs: number): Promise<Door> {
  const troubles: string[] = [];
  for (const place of token.places) {
    const heard = await ask(place, '/fleet', { rejectUnauthorized: false }).catch((error: Error) => error);
    if (heard instanceof Error) {
      troubles.push(`${place}: ${heard.message}`);
      continue;
    }
    const offMs = nowMs - heard.timeMs;
    if (Math.abs(offMs) > clockOffMaxMs)
      throw new Error(
        `the clock of this machine is ${Math.round(Math.abs(offMs) / 60_000)} min ${offMs > 0 ? 'ahead of' : 'behind'} that of the cluster: set it right first (timedatectl set-ntp true)`,
      );
    if (token.untilMs <= heard.timeMs) throw new Error(`${endedSentence(token.untilMs, heard.timeMs)}: ${another}`);
    return { place, facts: await provenFacts(place, JSON.parse(heard.body), token), localAddress: heard.localAddress };
  }
  throw new Error(`no control machine answers (${troubles.join('; ')}): is the port open in its firewall?`);
}

/** Anybody can repeat the authority's certificate, so of what was `claimed` only its key is used: to ask again, and to know who answers. */
async function provenFacts(place: string, claimed: FleetFacts, { authority }: JoinToken): Promise<FleetFacts> {
  if (authorityHash(claimed.authorityPem) !== authority) throw strangerAt(place);
  const facts = await askForFacts(place, claimed.authorityPem);
  // The text could have further certificates: only the one that was compared is trusted.
  return { ...facts, authorityPem: new X509Certificate(facts.authorityPem).toString() };
}

const strangerAt = (place: string): Error =>
  new Error(`${place} belongs to another cluster, or somebody stands in between; nothing was told to it`);

const another = '`troupe machines token` on a control machine makes another one';

/** Throws the cluster's refusal. */
export async function askToJoin({ place, facts }: Door, wanted: JoinRequest): Promise<JoinAnswer> {
  const heard = await ask(place, '/join', { ca: facts.authorityPem }, JSON.stringify(wanted));
  const answer = JSON.parse(heard.body);
  if (heard.code === 200) return answer;
  throw new Error(heard.code === 403 ? `${answer.message}. ${another}` : answer.message);
}

/** Asks a control machine that this one knows already, by the key of its authority: the certificate in `ca` may have ended while this machine was off. */
export async function askForFacts(place: string, ca: string, poll?: LongPoll): Promise<FleetFacts> {
  const { body, shown } = await ask(place, '/fleet', { rejectUnauthorized: false }, undefined, poll);
  const facts: FleetFacts = JSON.parse(body);
  const isTheirs = shown?.verify(new X509Certificate(ca).publicKey) === true;
  if (isTheirs && authorityHash(facts.authorityPem) === authorityHash(ca)) return facts;
  throw strangerAt(place);
}

function ask(
  place: string,
  path: string,
  trust: { readonly ca?: string; readonly rejectUnauthorized?: boolean },
  body?: string,
  poll?: LongPoll,
): Promise<Heard> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const waitMs = poll?.tag === undefined ? 0 : poll.waitMs;
    const signal = AbortSignal.timeout(waitMs + (body === undefined ? deadlineMs : joinDeadlineMs));
    const polling = poll && {
      signal: AbortSignal.any([signal, poll.signal]),
      headers: poll.tag === undefined ? {} : { 'if-none-match': poll.tag },
    };
    const options = { ...trust, method, signal, agent: false, ...polling };
    const asked = request(`https://${place}${path}`, options, (response) => {
      const { statusCode: code = 0, headers, socket } = response;
      const localAddress = socket.localAddress?.replace(/^::ffff:/, '') ?? '';
      const timeMs = Date.parse(headers.date ?? '');
      const shown = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
      text(response).then((words) => resolve({ code, body: words, timeMs, localAddress, shown }), reject);
    });
    asked.on('error', (error) => reject(signal.aborted ? new Error('no answer') : error));
    asked.end(body);
  });
}
