#!/usr/bin/perl
# Sends each client of port 9000 a TCP segment from far before its window. If conntrack lets that pass untranslated, the
# client resets the connection. The spec searches the log for "connection established" and "ERROR".
use strict;
use warnings;
use IO::Socket::INET;
use constant { PORT => 9000, TCP => 6, SYN => 2, RST => 4, PUSH_ACK => 24 };
$| = 1;

my $listener = IO::Socket::INET->new(LocalPort => PORT, Listen => 1000) or die "failed to listen: $!";
socket(my $raw, AF_INET, SOCK_RAW, TCP) or die "failed to open a raw socket: $!";
my %is_opening;
while (my $peer = recv($raw, my $packet, 2048, 0)) {
  my ($client, $server, $from, $to, $sequence, $acknowledged, $flags) = unpack('x12 a4 a4 n n N N x C', $packet);
  next if $to != PORT;
  if ($flags & RST) { print "ERROR: the client reset its connection\n"; next }
  if ($flags & SYN) { $is_opening{"$client$from"} = 1; next }
  delete $is_opening{"$client$from"} or next;
  my $segment = pack('n n N N C C n x4 a4', $to, $from, ($acknowledged - 100_000) % 2**32, $sequence, 5 << 4, PUSH_ACK, 512, 'late');
  my $sum = unpack('%32n*', $server . $client . pack('n n', TCP, length $segment) . $segment);
  substr($segment, 16, 2) = pack('n', 0xffff - $sum % 0xffff);
  send($raw, $segment, 0, $peer) or die "failed to send: $!";
  print "connection established\n";
}
