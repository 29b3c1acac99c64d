# The common beginning of the other two scripts, for 64-bit Linux. It loads no modules, to save memory.
# It takes the first argument: the name of the holder's abstract Unix socket.
BEGIN { $^W = 1 }    # Like `use warnings`, whose module would take 0.3 MB.
my $name = shift;
my ($AF_UNIX, $SOCK_STREAM, $SOL_SOCKET, $SCM_RIGHTS, $SO_PEERCRED) = (1, 1, 1, 1, 17);
my $MSGHDR = 'x16 P Q P Q x8';
my $control_address = pack 'S x a*', $AF_UNIX, $name;
$SIG{PIPE} = 'IGNORE';

sub send_descriptor {
  my ($socket, $text, $fd) = @_;
  my $vector = pack 'P Q', $text, length $text;
  my $rights = pack 'Q i i i x4', 20, $SOL_SOCKET, $SCM_RIGHTS, $fd;
  my $header = pack $MSGHDR, $vector, 1, $rights, length $rights;
  return syscall($SYS{sendmsg}, fileno $socket, $header, 0) > 0;
}

sub receive_descriptor {
  my ($socket) = @_;
  my ($byte, $rights) = ('', '');
  vec($byte, 0, 8) = vec($rights, 23, 8) = 0;
  my $vector = pack 'P Q', $byte, 1;
  my $header = pack $MSGHDR, $vector, 1, $rights, length $rights;
  syscall($SYS{recvmsg}, fileno $socket, $header, 0);
  return unpack('x16 i', $rights) || die "the holder sent no socket\n";
}

# An abstract socket has no permissions, so other users and host-network pods can connect to it or take its name.
sub is_trusted {
  my ($pid, $uid) = unpack 'i I', getsockopt($_[0], $SOL_SOCKET, $SO_PEERCRED);
  return $pid && $uid == $> && readlink("/proc/$pid/ns/pid") eq readlink('/proc/self/ns/pid');
}
