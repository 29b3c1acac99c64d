# A test pod's only process. It listens on the TCP port in its argument, prints "ready", and exits as soon as its
# standard input closes, so its network namespace never outlives the agent.
#
# An input line is a number of seconds, followed by connections to try at once: "tcp,ADDRESS,PORT", or
# "udp,ADDRESS,PORT,HEX" with a datagram that must be answered. The output line has an errno for each: 0 for success.
use strict;
use warnings;
use Socket;

# asm-generic/errno.h and fcntl.h
use constant { ETIMEDOUT => 110, EINPROGRESS => 115, O_NONBLOCK => 04000 };

sub open_connection {
  my ($protocol, $address, $port, $hex) = split /,/, shift;
  my $type = $protocol eq 'udp' ? SOCK_DGRAM : SOCK_STREAM;
  socket(my $socket, AF_INET, $type | O_NONBLOCK, 0) or die "socket: $!\n";
  # Reset on close: a connection that lingers would keep the namespace and its interface.
  setsockopt($socket, SOL_SOCKET, SO_LINGER, pack('i i', 1, 0));
  my $has_begun = connect($socket, pack_sockaddr_in($port, inet_aton($address))) || $! == EINPROGRESS;
  return { socket => $socket, datagram => $hex && pack('H*', $hex), errno => $has_begun ? undef : $! + 0 };
}

sub pending { grep { !defined $_->{errno} } @_ }

sub wait_one_second {
  for (my $seconds_left = 1; $seconds_left > 0 && pending(@_);) {
    my ($readable, $writable) = ('', '');
    vec($readable, fileno(STDIN), 1) = 1;
    vec($_->{datagram} ? $readable : $writable, fileno($_->{socket}), 1) = 1 for pending(@_);
    (my $count, $seconds_left) = select($readable, $writable, undef, $seconds_left);
    next if $count < 1;
    exit if vec($readable, fileno(STDIN), 1);
    for (grep { vec($readable | $writable, fileno($_->{socket}), 1) } pending(@_)) {
      $_->{errno} = unpack('i', getsockopt($_->{socket}, SOL_SOCKET, SO_ERROR));
    }
  }
}

socket(my $listener, AF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
bind($listener, pack_sockaddr_in($ARGV[0], INADDR_ANY)) or die "bind: $!\n";
listen($listener, 64) or die "listen: $!\n";
$| = 1;
print "ready\n";

while (my $line = <STDIN>) {
  my ($seconds, @targets) = split ' ', $line;
  my @connections = map { open_connection($_) } @targets;
  for (1 .. $seconds) {
    for (grep { $_->{datagram} } pending(@connections)) {
      defined send($_->{socket}, $_->{datagram}, 0) or $_->{errno} = $! + 0;
    }
    wait_one_second(@connections);
  }
  close($_->{socket}) for @connections;
  print join(' ', map { $_->{errno} // ETIMEDOUT } @connections), "\n";
}
