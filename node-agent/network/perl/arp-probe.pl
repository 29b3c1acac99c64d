# Sends three ARP probes (RFC 5227) within a second, and prints the hardware address of the first device that claims
# the address. Prints nothing if the address is unused. The arguments are the network interface, the IPv4 address, and
# any hardware addresses to ignore.
use strict;
use warnings;
use Socket;

# linux/sockios.h, if_packet.h, if_ether.h and if_arp.h
use constant {
  SIOCGIFHWADDR => 0x8927, SIOCGIFINDEX => 0x8933, IFNAMSIZ => 16, AF_PACKET => 17,
  ETH_P_IP => 0x0800, ETH_P_ARP => 0x0806, ETH_ALEN => 6, ARPHRD_ETHER => 1, ARPOP_REQUEST => 1,
};

# The layout of an ARP packet for IPv4 over Ethernet.
use constant { IPV4_LEN => 4, SENDER_MAC_OFFSET => 8, SENDER_IP_OFFSET => 14, ARP_LEN => 28 };

use constant { PROBES => 3, WAIT_SECONDS => 0.33 };

my ($device, $ip) = ($ARGV[0], inet_aton($ARGV[1]));
my %is_ignored = map { $_ => 1 } @ARGV[2 .. $#ARGV];
socket(my $packets, AF_PACKET, SOCK_DGRAM, 0) or die "packet socket: $!\n";

sub query_device {
  my ($request) = @_;
  my $ifreq = pack('a16 x24', $device);
  ioctl($packets, $request, $ifreq) or die "$device: $!\n";
  return substr($ifreq, IFNAMSIZ);
}

my $index = unpack('i', query_device(SIOCGIFINDEX));
my $mac = substr(query_device(SIOCGIFHWADDR), 2, ETH_ALEN);
my $broadcast = pack('S n l S C C a8', AF_PACKET, ETH_P_ARP, $index, ARPHRD_ETHER, 0, ETH_ALEN, "\xff" x ETH_ALEN);
bind($packets, $broadcast) or die "bind: $!\n";

# A probe has no sender IP address and no target hardware address.
my $header = pack('n n C C n', ARPHRD_ETHER, ETH_P_IP, ETH_ALEN, IPV4_LEN, ARPOP_REQUEST);
my $probe = $header . $mac . ("\0" x IPV4_LEN) . ("\0" x ETH_ALEN) . $ip;

vec(my $sockets = '', fileno($packets), 1) = 1;
for (1 .. PROBES) {
  defined send($packets, $probe, 0, $broadcast) or die "send: $!\n";
  for (my $seconds_left = WAIT_SECONDS; $seconds_left > 0;) {
    (my $count, $seconds_left) = select(my $readable = $sockets, undef, undef, $seconds_left);
    last if $count < 1;
    recv($packets, my $packet, 64, 0);
    next if length($packet) < ARP_LEN || substr($packet, SENDER_IP_OFFSET, IPV4_LEN) ne $ip;
    my $sender = join(':', unpack('(H2)*', substr($packet, SENDER_MAC_OFFSET, ETH_ALEN)));
    next if $is_ignored{$sender};
    print $sender;
    exit;
  }
}
