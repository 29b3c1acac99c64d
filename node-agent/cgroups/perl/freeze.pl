# Freezes cgroups, and thaws them on request, at the deadline, on a signal, or when its input closes. Since the same
# process does both, nothing is ever frozen without a deadline.
#
# The arguments are the cgroup mount, the limit in milliseconds, and the cgroups' directories. The requests are:
#   freeze   Answers `frozen` once every process has stopped.
#   thaw     Answers `thawed` if the cgroups were still frozen, and otherwise `interrupted`.
# After the deadline, the answer to both is `expired`.
use strict;
use warnings;

use constant POLL_SECONDS => 0.002;

my ($mount, $limit_ms, @cgroups) = @ARGV;
my $is_v2 = -e "$mount/cgroup.controllers";
my ($control, $frozen, $thawed) = $is_v2 ? ('cgroup.freeze', 1, 0) : ('freezer.state', 'FROZEN', 'THAWED');
$0 = "troupe-freezer @cgroups";
$| = 1;

sub read_file { open(my $file, '<', $_[0]) or return ''; local $/; <$file> // '' }
sub write_file { open(my $file, '+<', $_[0]) or return; syswrite $file, $_[1] }
sub uptime { (split ' ', read_file('/proc/uptime'))[0] }
sub is_frozen { read_file($is_v2 ? "$_[0]/cgroup.events" : "$_[0]/$control") =~ /^(frozen 1|FROZEN)$/m }
sub running { grep { !is_frozen($_) && -d } @cgroups }

sub hold {
  my $deadline = uptime() + $limit_ms / 1000;
  # cgroup v1 can stay in the state FREEZING until the request is repeated.
  while (my @running = running()) {
    return 'expired' if uptime() >= $deadline;
    write_file("$_/$control", $frozen) or !-d or die "failed to freeze cgroup $_: $!\n" for @running;
    select undef, undef, undef, POLL_SECONDS;
  }
  print "frozen\n";
  vec(my $input = '', fileno STDIN, 1) = 1;
  return 'expired' if select($input, undef, undef, $deadline - uptime()) < 1;
  running() ? 'interrupted' : 'thawed';
}

# Leaves the agent's cgroup, all of which systemd or the OOM killer may kill. Not every machine has or allows each step.
write_file("$mount/$_/cgroup.procs", 0) for $is_v2 ? '.' : qw(systemd unified freezer memory);
write_file('/proc/self/oom_score_adj', -1000);

defined <STDIN> or exit;
our $is_holding;
$SIG{$_} = sub { die "the freezer received SIG$_[0]\n" if $is_holding } for qw(HUP INT QUIT TERM PIPE);
my $outcome = eval { local $is_holding = 1; hold() };
my @stuck = grep { !write_file("$_/$control", $thawed) && -d } @cgroups;
die $@ || "failed to thaw cgroup @stuck\n" if @stuck || !$outcome;
print "$outcome\n";
