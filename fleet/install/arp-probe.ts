/**
 * Detects whether a device on the local network has an IPv4 address, using ARP probes (RFC 5227), which firewalls do
 * not block.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const timeoutMs = 20_000;

/**
 * Node cannot open packet sockets, and Perl is on every Debian. The script sends three probes within a second and
 * prints the hardware address of the first device that claims the address. The numbers are from linux/sockios.h,
 * if_packet.h and if_arp.h.
 */
const SCRIPT = String.raw`
use strict; use Socket;
my ($device, $ip) = ($ARGV[0], inet_aton($ARGV[1]));
socket(my $wire, 17, SOCK_DGRAM, 0) or die "packet socket: $!\n";
sub query { my $request = pack('a16 x24', $device); ioctl($wire, shift, $request) or die "$device: $!\n"; substr($request, 16) }
my ($index, $mac) = (unpack('i', query(0x8933)), substr(query(0x8927), 2, 6));
my $broadcast = pack('S n l S C C a8', 17, 0x0806, $index, 1, 0, 6, "\xff" x 6);
bind($wire, $broadcast) or die "bind: $!\n";
my $probe = pack('n n C C n', 1, 0x0800, 6, 4, 1) . $mac . ("\0" x 10) . $ip;
vec(my $sockets = '', fileno($wire), 1) = 1;
for (1 .. 3) {
  defined send($wire, $probe, 0, $broadcast) or die "send: $!\n";
  for (my $left = 0.33; $left > 0;) {
    (my $count, $left) = select(my $readable = $sockets, undef, undef, $left);
    last if $count < 1;
    recv($wire, my $packet, 64, 0);
    next if length($packet) < 28 || substr($packet, 14, 4) ne $ip;
    print join(':', unpack('(H2)6', substr($packet, 8, 6)));
    exit;
  }
}
`;

/** Resolves with the holder's hardware address, or undefined where the address is unused. Needs root. */
export async function probeAddress(device: string, address: string): Promise<string | undefined> {
  try {
    const { stdout } = await promisify(execFile)('perl', ['-e', SCRIPT, device, address], { timeout: timeoutMs });
    return stdout || undefined;
  } catch (error) {
    const { stderr, code } = error as { stderr?: string; code?: unknown };
    throw new Error(code === 'ENOENT' ? 'perl is missing: apt-get install perl-base' : stderr?.trim() || 'timed out');
  }
}
