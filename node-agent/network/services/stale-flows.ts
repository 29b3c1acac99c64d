/**
 * Makes clients go to the ends that are there. The kernel leads a flow of UDP to where it began for as long as packets come, so a DNS client, say, would go on asking a pod that has
 * gone. Connections of TCP end, but one that was never answered is kept for two minutes: whoever tries again from the same port, as busy clients do, would be led there, too.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { End } from '../../../networking/services/chosen-ends.js';
import type { Front } from '../../../networking/services/fronts.js';
import { runProgram } from '../machine-program.js';
import { frontKey } from './front-elements.js';

/**
 * Reads lines of a front's address and port and of its ends, and deletes the flows of UDP to that front that lead elsewhere. A line with `left` names ends that no front has any more:
 * connections of TCP to them are deleted if nobody has answered their first packet for a second, or their last one.
 * Node can't speak netlink, and perl is on every Debian, where the program `conntrack` seldom is. Numbers are those of linux/netfilter/nfnetlink_conntrack.h and nf_conntrack_tcp.h.
 */
const SCRIPT = String.raw`
use strict; use Socket;
my (%ends, %left);
while (<STDIN>) { my ($front, @ends) = split; if ($front eq 'left') { $left{$_} = 1 for @ends } else { $ends{$front} = { map { $_ => 1 } @ends } } }
open(my $setting, '<', '/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent');
my $syn_seconds = <$setting> // 120;
sub after { my ($bytes, $length) = @_; $length = ($length + 3) & ~3; return $length < length $bytes ? substr($bytes, $length) : '' }
sub attributes {
  my ($bytes, %found) = @_;
  while (length $bytes >= 4) {
    my ($length, $type) = unpack 'S S', $bytes;
    last if $length < 4;
    $found{$type & 0x3fff} = substr $bytes, 4, $length - 4;
    $bytes = after($bytes, $length);
  }
  return \%found;
}
sub message { my ($type, $flags, $body) = @_; pack('L S S L L', 20 + length $body, 256 + $type, $flags, 1, 0) . pack('C C n', 2, 0, 0) . $body }
sub place { my ($tuple, $side) = @_; inet_ntoa($tuple->{1}{$side}) . ':' . unpack('n', $tuple->{2}{$side + 1}) }
sub tuple { my $parts = attributes(shift); return { map { $_ => attributes($parts->{$_}) } 1, 2 } }
sub attribute { my ($type, $body) = @_; my $bytes = pack('S S', 4 + length $body, $type) . $body; return $bytes . "\0" x (-length($bytes) & 3) }
sub answered_by { my $from = attribute(0x8002, attribute(0x8001, attribute(1, inet_aton(shift)))); return $from . attribute(0x8019, attribute(1, pack 'L', 0) . attribute(2, pack 'L', 1)) }
socket(my $kernel, 16, 3, 12) or die "socket: $!";
my @stale;
sub is_stale {
  my $flow = shift;
  my ($sent, $answer) = map { tuple($flow->{$_}) } 1, 2;
  my ($protocol, $end) = (unpack('C', $sent->{2}{1}), place($answer, 1));
  if ($protocol == 17) { my $ends = $ends{place($sent, 2)}; return $ends && !$ends->{$end} }
  return 0 unless $protocol == 6 && $left{$end};
  my $state = unpack 'C', attributes(attributes($flow->{4})->{1})->{1};
  return $state == 6 || $state == 1 && unpack('N', $flow->{7}) < $syn_seconds - 1;
}
sub list {
  send($kernel, message(1, 0x301, shift), 0, pack('S S L L', 16, 0, 0, 0)) or die "send: $!";
  while (1) {
    defined recv($kernel, my $buffer, 65536, 0) or die "recv: $!";
    while (length $buffer >= 16) {
      my ($length, $type) = unpack 'L S', $buffer;
      if ($type == 2) { die 'the kernel refuses: ' . unpack('l', substr $buffer, 16, 4) }
      return if $type == 3;
      my $flow = attributes(substr $buffer, 20, $length - 20);
      push @stale, [$flow->{1}, $flow->{12}] if is_stale($flow);
      $buffer = after($buffer, $length);
    }
  }
}
my %hosts = map { (split /:/)[0] => 1 } keys %left;
list('') if %ends;
list(answered_by($_)) for keys %hosts;
for (@stale) {
  send($kernel, message(2, 5, attribute(0x8001, $_->[0]) . attribute(12, $_->[1])), 0, pack('S S L L', 16, 0, 0, 0));
  recv($kernel, my $answer, 65536, 0);
}
print scalar @stale;
`;

/** Clients may have tried just before an end left, and a pod that ends answers for a while: all that left in this time are looked at together. */
const LEFT_MS = 40_000;
const SOON_MS = 1_000;
const AGAIN_MS = 5_000;

export class StaleFlows {
  readonly #waiting = new Map<string, Front>();
  /** End → when it may be forgotten. */
  readonly #left = new Map<string, number>();
  #lookMs = Number.POSITIVE_INFINITY;
  #look: Timer | undefined;
  #isWorking = false;
  #isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** After the rules have them. `left`: ends of TCP that they had before. Nobody waits for it. */
  end(fronts: readonly Front[], left: readonly End[] = []): void {
    for (const front of fronts) if (front.protocol === 'UDP') this.#waiting.set(frontKey(front), front);
    if (this.#waiting.size > 0 && !this.#isWorking) void this.#work();
    const untilMs = this.clock.monotonic() + LEFT_MS;
    const known = left.filter(({ address }) => !address.includes(':'));
    for (const { address, port } of known) this.#left.set(`${address}:${port}`, untilMs);
    if (known.length > 0) this.#lookAfter(SOON_MS);
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#waiting.size > 0) {
      const fronts = [...this.#waiting.values()];
      this.#waiting.clear();
      await this.#end(fronts, []);
    }
    this.#isWorking = false;
  }

  stop(): void {
    this.#isStopped = true;
    this.#look?.cancel();
  }

  #lookAfter(ms: number): void {
    if (this.#isStopped) return;
    const atMs = this.clock.monotonic() + ms;
    if (atMs >= this.#lookMs) return;
    this.#lookMs = atMs;
    this.#look?.cancel();
    this.#look = this.clock.after(ms, () => void this.#lookAtLeft());
  }

  async #lookAtLeft(): Promise<void> {
    await this.#end([], [...this.#left.keys()]);
    this.#lookMs = Number.POSITIVE_INFINITY;
    const now = this.clock.monotonic();
    for (const [end, untilMs] of this.#left) if (untilMs <= now) this.#left.delete(end);
    if (this.#left.size > 0) this.#lookAfter(AGAIN_MS);
  }

  async #end(fronts: readonly Front[], left: readonly string[]): Promise<void> {
    await endStaleFlows(fronts, left).catch((error: Error) =>
      this.logger.warn({ error: error.message }, 'clients of pods that have gone may wait for minutes'),
    );
  }
}

/** Answers how many there were. Rejects where the machine has no perl, or the agent no right to it. */
export async function endStaleFlows(
  fronts: readonly Pick<Front, 'address' | 'port' | 'ends' | 'endsFromInside'>[],
  left: readonly string[] = [],
): Promise<number> {
  const lines = fronts
    .filter(({ address }) => !address.includes(':'))
    .map(({ address, port, ends, endsFromInside = [] }) => {
      const all = [...ends, ...endsFromInside].map((end) => `${end.address}:${end.port}`);
      return [`${address}:${port}`, ...all].join(' ');
    });
  if (left.length > 0) lines.push(['left', ...left].join(' '));
  return lines.length === 0 ? 0 : Number(await runProgram('perl', ['-e', SCRIPT], `${lines.join('\n')}\n`));
}
