import test from 'ava';
import type { Transport } from '../../../../../node-agent/network/machines/peer-routes.js';
import { TransportChoice, type PeerFacts } from '../../../../../node-agent/network/machines/transport-choice.js';

/**
 * Runs one probe round per letter. The letter names the transport that replies: l link, t tunnel, b both, w WireGuard,
 * - none.
 */
const after = (rounds: string, facts: PeerFacts = { isOnLink: true }) => {
  const choice = new TransportChoice(facts);
  const heard: Record<string, readonly Transport[]> = {
    l: ['link'],
    t: ['tunnel'],
    b: ['link', 'tunnel'],
    w: ['wireguard'],
    '-': [],
  };
  const changes = rounds.split('').filter((round) => {
    for (const transport of heard[round]!) choice.recordReply(transport);
    return choice.endRound();
  });
  const { transport, setUp } = choice.state;
  return [transport, setUp.has('tunnel'), changes.length, choice.isOpen];
};

for (const [rounds, why, ...expected] of [
  ['', 'direct routes are used before any probe', 'link', false, 0, true],
  ['l', 'a working transport is not probed again soon', 'link', false, 0, false],
  ['l--l', 'lost packets change nothing', 'link', false, 0, false],
  ['---', 'the tunnel is tried after three rounds without a reply', 'link', true, 1, true],
  ['---t', 'the tunnel is used once it replies', 'tunnel', true, 2, false],
  ['---tttb', 'the tunnel is left as soon as direct routes work', 'link', true, 3, false],
  ['----------', 'a node that is down is probed rarely', 'link', true, 1, false],
] as const)
  test(`on-link peers: ${why}`, (t) => {
    t.deepEqual(after(rounds), expected);
  });

test('nodes on different networks start with the tunnel', (t) => {
  t.deepEqual(after('', { isOnLink: false }), ['tunnel', true, 0, false]);
  t.deepEqual(after('---', { isOnLink: false }), ['tunnel', true, 0, false]);
});

const sealable = (rounds: string, left?: Transport) => {
  const choice = new TransportChoice({ isOnLink: true, hasWireguard: true, previous: left });
  const heard: Record<string, readonly Transport[]> = { l: ['link'], t: ['tunnel'], w: ['wireguard'], '-': [] };
  for (const round of rounds.split('')) {
    if (round === 'T') choice.recordReply('tunnel', 'off-wireguard');
    else for (const transport of heard[round]!) choice.recordReply(transport);
    choice.endRound();
  }
  const { transport, setUp, isLost } = choice.state;
  return [transport, [...setUp].join(), isLost];
};

for (const [rounds, why, ...expected] of [
  ['------', 'is tried once no other transport replies', 'link', 'link,tunnel,wireguard', false],
  ['------w', 'is used once it replies', 'wireguard', 'link,tunnel,wireguard', false],
  ['------w--w', 'stays in use when a few replies are missed', 'wireguard', 'link,tunnel,wireguard', false],
  ['------wt', 'is left as soon as the tunnel works, but still receives', 'tunnel', 'link,tunnel,wireguard', false],
  ['------wtT', 'is dropped once the peer has left it too', 'tunnel', 'link,tunnel', false],
  ['------wtttt', 'is dropped once it is silent', 'tunnel', 'link,tunnel', false],
  ['------wtwww', 'is not used again without a new handshake', 'tunnel', 'link,tunnel,wireguard', false],
  ['------wtwwwwww-w', 'is used again after a new handshake', 'wireguard', 'link,tunnel,wireguard', false],
  ['----------', 'can fail too, so that the peer needs a relay', 'link', 'link,tunnel,wireguard', true],
  ['----------w', 'replaces the relay as soon as it replies', 'wireguard', 'link,tunnel,wireguard', false],
] as const)
  test(`WireGuard ${why}`, (t) => {
    t.deepEqual(sealable(rounds), expected);
  });

test('a restarted agent keeps the transport that the previous agent chose', (t) => {
  t.deepEqual(sealable('', 'wireguard'), ['wireguard', 'link,tunnel,wireguard', false]);
  t.deepEqual(sealable('-w-', 'wireguard'), ['wireguard', 'link,tunnel,wireguard', false]);
  t.deepEqual(sealable('t', 'tunnel'), ['tunnel', 'link,tunnel', false]);
  t.deepEqual(sealable('l', 'tunnel'), ['link', 'link,tunnel', false]);
  t.deepEqual(after('', { isOnLink: true, previous: 'wireguard' }), ['link', false, 0, true]);
  const byHub = new TransportChoice({ isOnLink: true, hasWireguard: true, previous: 'wireguard', isRelayed: true });
  t.true(byHub.state.isLost);
  byHub.recordReply('wireguard');
  byHub.endRound();
  t.false(byHub.state.isLost);
});

test('a reply from a peer that receives no replies does not count, so both sides pick the same transport', (t) => {
  const choice = new TransportChoice({ isOnLink: true });
  const round = (...answers: readonly boolean[]) => {
    for (const receivesNoReplies of answers) choice.recordReply('link', receivesNoReplies ? 'no-replies' : 'plain');
    choice.endRound();
    return [choice.state.transport, choice.state.setUp.size, choice.receivesNoReplies('link')];
  };
  t.deepEqual(round(false), ['link', 1, false]);
  for (let i = 0; i < 2; i++) t.deepEqual(round(true), ['link', 1, false]);
  t.deepEqual(round(true), ['link', 2, false]);
  for (let i = 0; i < 2; i++) t.deepEqual(round(), ['link', 2, false]);
  t.deepEqual(round(), ['link', 2, true]);
  t.deepEqual(round(true), ['link', 2, false]); // This node receives replies again and reports it.
});

test('a path that a round skipped keeps its last result', (t) => {
  const choice = new TransportChoice({ isOnLink: false, hasWireguard: true });
  choice.recordReply('tunnel');
  choice.endRound();
  for (let round = 0; round < 20; round++) t.false(choice.endRound(['tunnel']));
  t.deepEqual([choice.isAnswered, choice.receivesNoReplies('tunnel')], [true, false]);
  choice.endRound();
  choice.endRound(['tunnel']);
  t.deepEqual([choice.isAnswered, choice.isOpen], [false, true]);
});
