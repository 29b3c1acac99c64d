# Holds the DNS server's sockets and a copy of its records. When the agent has exited, it runs the standby server on
# them until a successor takes over. It needs no file of the installation, which an upgrade may have replaced.
# Descriptors: 3 and 4 are the sockets, and 5 is the Node.js executable.
# Input: lines of KEY, tab, VALUE; an empty value deletes. Output: "held" for each "needed", and the server's "serving".
my ($address, $address_file, $ip, @node_flags) = @ARGV;
my $WNOHANG = 1;
$0 = "troupe-dns-holder $address_file";
$^F = 255;    # The server inherits its pipe.
my @sockets = map { open my $socket, '+<&=', $_ or die "no socket: $!\n"; $socket } 3, 4;

my %state;
while (my $line = <STDIN>) {
  chomp $line or last;    # The agent died within this line.
  my ($key, $value) = split /\t/, $line, 2;
  if (length $value) { $state{$key} = $value } else { delete $state{$key} }
  syswrite STDOUT, "held\n" if $key eq 'needed';
}
exit if (delete $state{needed} // '') ne 'true';
my $program = delete $state{program};

# If the name is taken, the agent died before it had retired the previous holder, which still serves.
socket my $control, $AF_UNIX, $SOCK_STREAM, 0 or exit 1;
bind $control, $control_address and listen $control, 8 or exit 1;

my ($server, $lifeline, $is_terminated);
$SIG{TERM} = sub { $is_terminated = 1 };

sub start_server {
  pipe my $input, $lifeline or return;
  $server = fork // return;
  if (!$server) {
    close $_ for $lifeline, $control;
    open STDIN, '<&', $input;
    $ENV{PROGRAM} = $program;
    exec {'/proc/self/fd/5'} 'troupe-dns-standby', @node_flags, '-e', 'eval(JSON.parse(process.env.PROGRAM))';
    exit 1;
  }
  close $input;
  select $lifeline;
  while (my ($key, $value) = each %state) { print "$key\t$value\n" }
  $| = 1;
  print "\n";
  $| = 0;
}

# The port is free before a caller's connection closes.
sub shut_down {
  system {$ip} 'ip', 'address', 'delete', "$address/32", 'dev', 'lo' if $ip;
  if ($server) { kill 'KILL', $server; waitpid $server, 0 }
  close $_ for @sockets, $control;
  exit;
}

sub is_readable {
  my ($socket, $seconds) = @_;
  vec(my $bits = '', fileno $socket, 1) = 1;
  return select($bits, undef, undef, $seconds) > 0;
}

until ($is_terminated || !-e $address_file) {
  undef $server if $server && waitpid $server, $WNOHANG;
  start_server() if !$server;
  is_readable($control, 1) and accept my $caller, $control or next;
  is_trusted($caller) and is_readable($caller, 5) and sysread $caller, my $request, 16 or next;
  if ($request eq 'sockets') { send_descriptor($caller, 's', fileno $_) for @sockets }
  syswrite $caller, $address;
  shut_down() if $request eq 'stop';
  # The server completes its queries and exits when its input ends.
  if ($request eq 'retire') { close $_ for $control, @sockets; exit }
}
shut_down();
