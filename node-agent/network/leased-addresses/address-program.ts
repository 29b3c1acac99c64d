/**
 * Gives this machine addresses that end, and takes them back. The look at the clock and the kernel's call lie next to each other in one perl, so that a machine which was frozen between
 * a permission and its use doesn't wake with an address that is another one's by now. Node can't speak to the kernel so, and perl is on every Debian.
 */

/** The number of clock_gettime, by Node's name of the processor. */
const CLOCK_CALLS: Readonly<Record<string, number>> = { x64: 228, arm64: 113 };

/**
 * Reads lines `hold|tell|drop DEVICE ADDRESS END`, and answers each with the kernel's error number, `late`, or why the network was not told. `tell` holds the address, and then says so
 * to all by a gratuitous ARP: they would go on sending to whoever had it before. Devices are asked of the kernel itself, since /sys may show those of another network namespace. An
 * address is never the preferred one, so programs of the machine begin no connections from it. Numbers are those of linux/rtnetlink.h, if_addr.h, sockios.h, if_packet.h and if_arp.h.
 */
const SCRIPT = String.raw`
use strict; use Socket;
$| = 1;
my $clock = $ARGV[0];
my ($noDevice, $noAddress) = (19, 99);
socket(my $kernel, 16, 3, 0) or die "socket: $!";
socket(my $inet, AF_INET, SOCK_DGRAM, 0) or die "socket: $!";
sub now {
  my $time = pack('q2', 0, 0);
  syscall($clock, 1, $time) == 0 or die "clock_gettime: $!";
  my ($s, $ns) = unpack('q2', $time);
  return $s * 1e3 + $ns / 1e6;
}
sub fact {
  my ($device, $what) = @_;
  my $asked = pack('a16 x24', $device);
  ioctl($inet, $what, $asked) or die "$device: $!";
  return substr($asked, 16);
}
my $wire;
sub announce {
  my ($device, $index, $ip) = @_;
  my $mac = substr(fact($device, 0x8927), 2, 6);
  # Closing such a socket takes the kernel many milliseconds, so it is kept. It hears nothing.
  if (!$wire) { socket(my $new, 17, 2, 0) or die "socket: $!"; $wire = $new }
  my $everybody = pack('S n l S C C a8', 17, 0x0806, $index, 1, 0, 6, "\xff" x 6);
  my $request = pack('n n C C n', 1, 0x0800, 6, 4, 1) . $mac . $ip . ("\0" x 6) . $ip;
  defined send($wire, $request, 0, $everybody) or die "send: $!";
}
while (my $line = <STDIN>) {
  my ($what, $device, $name, $end) = split ' ', $line;
  my $isHeld = $what ne 'drop';
  my $index = eval { unpack('i', fact($device, 0x8933)) };
  if (!defined $index) { print $isHeld ? $noDevice : $noAddress, "\n"; next }
  my $ip = inet_aton($name);
  my $body = pack('C4 L', 2, 32, 0, 0, $index) . pack('S2 a4', 8, 1, $ip) . pack('S2 a4', 8, 2, $ip);
  my $seconds = int(($end - now()) / 1e3);
  if ($isHeld && $seconds < 1) { print "late\n"; next }
  $body .= pack('S2 L4', 20, 6, 0, $seconds, 0, 0) if $isHeld;
  my $message = pack('L S2 L2', 16 + length $body, $isHeld ? (20, 0x505) : (21, 5), 0, 0) . $body;
  defined send($kernel, $message, 0, pack('S2 L2', 16, 0, 0, 0)) or die "send: $!";
  defined recv($kernel, my $answer, 4096, 0) or die "recv: $!";
  my $error = -unpack('x16 l', $answer);
  my $isUntold = !$error && $what eq 'tell' && !eval { announce($device, $index, $ip); 1 };
  print $isUntold ? 'untold ' . $@ =~ s/\s+/ /gr : $error, "\n";
}
`;

/** The arguments of perl. Throws on a processor whose numbers aren't known. */
export function addressProgram(): readonly string[] {
  const call = CLOCK_CALLS[process.arch];
  if (call === undefined)
    throw new Error(`addresses can't be moved on ${process.arch}, whose kernel's clock is not known`);
  return ['-e', SCRIPT, String(call)];
}
