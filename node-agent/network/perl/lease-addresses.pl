# Adds IPv4 addresses that the kernel removes at a deadline, and removes them earlier on request.
#
# Each input line is `COMMAND DEVICE ADDRESS DEADLINE [PREFIX_LENGTH]`, with the deadline in milliseconds of
# CLOCK_MONOTONIC. The commands are:
#   hold   Adds or renews the address.
#   tell   Also sends a gratuitous ARP, without which neighbours would keep sending to the previous holder.
#   drop   Removes the address.
# Each reply is a line: the kernel's errno (0 on success), `late` if less than a second remains, or `untold REASON` if
# the address was added but the ARP failed.
use strict;
use warnings;
use Socket;

# linux/netlink.h, rtnetlink.h and if_addr.h
use constant {
  AF_NETLINK => 16, NETLINK_ROUTE => 0, NLMSG_HDRLEN => 16, RTA_HDRLEN => 4,
  NLM_F_REQUEST => 0x1, NLM_F_ACK => 0x4, NLM_F_REPLACE => 0x100, NLM_F_CREATE => 0x400,
  RTM_NEWADDR => 20, RTM_DELADDR => 21,
  IFA_ADDRESS => 1, IFA_LOCAL => 2, IFA_CACHEINFO => 6,
};

# linux/sockios.h, if_packet.h, if_ether.h and if_arp.h
use constant {
  SIOCGIFHWADDR => 0x8927, SIOCGIFINDEX => 0x8933, IFNAMSIZ => 16, AF_PACKET => 17,
  ETH_P_IP => 0x0800, ETH_P_ARP => 0x0806, ETH_ALEN => 6, ARPHRD_ETHER => 1, ARPOP_REQUEST => 1,
};

use constant { CLOCK_MONOTONIC => 1, ENODEV => 19, EADDRNOTAVAIL => 99, IPV4_LEN => 4, HOST_PREFIX => 32 };

$| = 1;
socket(my $netlink, AF_NETLINK, SOCK_RAW, NETLINK_ROUTE) or die "socket: $!";
socket(my $inet, AF_INET, SOCK_DGRAM, 0) or die "socket: $!";
# Opened at the first announcement and then reused, because closing a packet socket takes many milliseconds.
my $packets;

sub now_ms {
  my $time = pack('q2', 0, 0);
  syscall($SYS{clock_gettime}, CLOCK_MONOTONIC, $time) == 0 or die "clock_gettime: $!";
  my ($seconds, $nanos) = unpack('q2', $time);
  return $seconds * 1e3 + $nanos / 1e6;
}

# Uses ioctl because /sys may show the devices of another network namespace.
sub query_device {
  my ($device, $request) = @_;
  my $ifreq = pack('a16 x24', $device);
  ioctl($inet, $request, $ifreq) or die "$device: $!";
  return substr($ifreq, IFNAMSIZ);
}

sub announce {
  my ($device, $index, $ip) = @_;
  my $mac = substr(query_device($device, SIOCGIFHWADDR), 2, ETH_ALEN);
  if (!$packets) {
    socket(my $opened, AF_PACKET, SOCK_DGRAM, 0) or die "socket: $!";    # Protocol 0 receives nothing.
    $packets = $opened;
  }
  my $broadcast = pack('S n l S C C a8', AF_PACKET, ETH_P_ARP, $index, ARPHRD_ETHER, 0, ETH_ALEN, "\xff" x ETH_ALEN);
  my $header = pack('n n C C n', ARPHRD_ETHER, ETH_P_IP, ETH_ALEN, IPV4_LEN, ARPOP_REQUEST);
  defined send($packets, $header . $mac . $ip . ("\0" x ETH_ALEN) . $ip, 0, $broadcast) or die "send: $!";
}

sub attribute {
  my ($type, $payload) = @_;
  return pack('S2', RTA_HDRLEN + length $payload, $type) . $payload;
}

# Returns the errno of the kernel's acknowledgement.
sub request {
  my ($type, $flags, $body) = @_;
  my $header = pack('L S2 L2', NLMSG_HDRLEN + length $body, $type, NLM_F_REQUEST | NLM_F_ACK | $flags, 0, 0);
  defined send($netlink, $header . $body, 0, pack('S2 L2', AF_NETLINK, 0, 0, 0)) or die "send: $!";
  defined recv($netlink, my $reply, 4096, 0) or die "recv: $!";
  return -unpack('l', substr $reply, NLMSG_HDRLEN);
}

sub execute {
  my ($command, $device, $address, $deadline_ms, $prefix) = @_;
  $prefix //= HOST_PREFIX;
  my $index = eval { unpack('i', query_device($device, SIOCGIFINDEX)) };
  return $command eq 'drop' ? EADDRNOTAVAIL : ENODEV unless defined $index;
  my $ip = inet_aton($address);
  my $body = pack('C4 L', AF_INET, $prefix, 0, 0, $index) . attribute(IFA_ADDRESS, $ip) . attribute(IFA_LOCAL, $ip);
  return request(RTM_DELADDR, 0, $body) if $command eq 'drop';

  my $valid_seconds = int(($deadline_ms - now_ms()) / 1e3);
  return 'late' if $valid_seconds < 1;
  # With a preferred lifetime of 0, the machine's processes do not open connections from the address.
  my $lifetimes = attribute(IFA_CACHEINFO, pack('L4', 0, $valid_seconds, 0, 0));
  my $errno = request(RTM_NEWADDR, NLM_F_CREATE | NLM_F_REPLACE, $body . $lifetimes);
  return $errno if $errno || $command ne 'tell';
  return eval { announce($device, $index, $ip); 1 } ? 0 : 'untold ' . $@ =~ s/\s+/ /gr;
}

while (my $line = <STDIN>) { print execute(split ' ', $line), "\n" }
