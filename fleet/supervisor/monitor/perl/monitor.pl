# Takes the place of a worker's supervisor, under the same process ID. It runs the agent once and kills it if
# necessary. Then it executes its own arguments, which start `troupe run` again. monitor-plan.ts describes its input,
# monitor-link.ts the agent's signals, and agent-exit.ts its result.
use strict;
BEGIN { $^W = 1 }    # Like `use warnings`, whose module would take 0.3 MB.
my ($WNOHANG, $F_SETFD, $O_REPLACE, $TICKS_PER_SECOND, $LINE_BYTES_MAX) = (1, 2, 01101, 100, 65536);
my (%plan, @command, @environment);
my ($agent, $output, $readiness, $wait_status, $kill_at, $is_terminated);
my ($cause, $partial_line, $last_line, $is_ready) = ('exited', '', '', 0);
my ($heartbeats, $seen_heartbeats, $seen_cpu, $stalled_seconds, $silent_checks) = (0, 0, 0, 0, 0);
my $was_overdue;

sub read_plan {
  my @fields = split /\0/, pack('H*', delete $ENV{TROUPE_MONITOR_PLAN}), -1;
  while (my ($key, $value) = splice @fields, 0, 2) {
    if ($key eq 'command') { push @command, $value }
    elsif ($key eq 'environment') { push @environment, $value }
    else { $plan{$key} = $value }
  }
}

sub read_file {
  open my $file, '<', $_[0] or return '';
  local $/;
  return <$file> // '';
}

sub write_file {
  my ($name, $text) = @_;
  sysopen my $file, $name, $O_REPLACE, 0600 or return 0;
  return (syswrite($file, $text) // 0) == length $text;
}

sub uptime {
  read_file('/proc/uptime') =~ /^([\d.]+)/ or die "cannot read /proc/uptime\n";
  return $1 + 0;
}

sub report { syswrite STDERR, "$_[0]\n" }

# A full disk must not stop the agent, so errors are ignored.
sub write_status {
  my $ready = $is_ready ? '"node"' : '';
  my $last = length $last_line ? '"node":"' . ($last_line =~ s/(["\\])/\\$1/gr =~ tr/\t/ /r) . '"' : '';
  my $unfinished = "$plan{statusFile}.new";
  rename $unfinished, $plan{statusFile} if write_file($unfinished, qq({"ready":[$ready],"last":{$last}}));
}

sub exec_agent {
  my ($output_end, $readiness_end) = @_;
  $SIG{$_} = 'DEFAULT' for qw(TERM INT);
  setpgrp 0, 0;    # Ctrl-C must reach only the monitor.
  open STDIN, '<', '/dev/null';
  open STDOUT, '>&', $output_end;
  open STDERR, '>&', $output_end;
  fcntl $readiness_end, $F_SETFD, 0;
  $ENV{TROUPE_READY_FD} = fileno $readiness_end;
  for (@environment) { $ENV{$1} = $2 if /^([^=]+)=(.*)/s }
  write_file('/proc/self/oom_score_adj', $plan{oomScore});
  chdir $plan{directory} and exec { $command[0] } @command;
  report("troupe: failed to start $command[0] in $plan{directory}: $!");
  exit 1;
}

sub start_agent {
  report('node: starting');
  write_status();
  pipe $output, my $output_end or die "cannot create a pipe: $!\n";
  pipe $readiness, my $readiness_end or die "cannot create a pipe: $!\n";
  $agent = fork // die "cannot fork: $!\n";
  exec_agent($output_end, $readiness_end) if !$agent;
}

sub forward_line {
  my $line = $_[0] =~ tr/\x00-\x08\x0a-\x1f\x7f/?/r;
  report("node: $line");
  $last_line = $line if $line =~ /\S/;
}

sub forward_output {
  my $count = sysread $output, $partial_line, $LINE_BYTES_MAX, length $partial_line;
  undef $output if defined $count && $count == 0;
  my @lines = split /\n/, $partial_line, -1;
  $partial_line = pop(@lines) // '';
  if (length $partial_line && (!$output || length $partial_line >= $LINE_BYTES_MAX)) {
    push @lines, $partial_line;
    $partial_line = '';
  }
  forward_line($_) for @lines;
  write_status() if @lines;
}

sub read_readiness {
  sysread($readiness, my $notification, 256) // return;
  undef $readiness;
  $is_ready = $notification =~ /"ready"/;
  write_status();
}

# Returns early after a signal, and then returns false.
sub read_pipes {
  my ($seconds) = @_;
  my $bits = '';
  vec($bits, fileno $_, 1) = 1 for grep { $_ } $output, $readiness;
  select($bits, undef, undef, $seconds) > 0 or return 0;
  forward_output() if $output && vec $bits, fileno $output, 1;
  read_readiness() if $readiness && vec $bits, fileno $readiness, 1;
  return 1;
}

# The file's format is defined in server/node/machine-site.ts.
sub is_lease_overdue {
  my $lease = read_file($plan{leaseFile});
  return 0 if $lease !~ /"isExpired":false/ || index($lease, qq("bootId":"$plan{bootId}")) < 0;
  return $lease =~ /"untilUptimeMs":([-+.\de]+)/ && uptime() * 1000 - $1 > $plan{leaseToleranceMs};
}

sub kill_agent {
  kill 'KILL', $agent;
  report("The node agent $_[0]: killing it.");
}

# The agent is killed once per expiry, so that a successor that starts slowly is left alone.
sub check_lease {
  my $is_overdue = is_lease_overdue();
  kill_agent('has not reacted to the expiry of its pod lease') if $is_overdue && !$was_overdue;
  $was_overdue = $is_overdue;
}

sub give_up {
  $cause = 'supervise';
  kill_agent($_[0]);
}

# It counts CPU time and checks instead of elapsed time, so that a busy or sleeping machine causes no restart.
sub check_heartbeat {
  return if !$plan{stallLimitMs};
  my ($state, $ticks) = (split ' ', read_file("/proc/$agent/task/$agent/stat") =~ s/.*\) //sr)[0, 11];
  my $cpu = $ticks / $TICKS_PER_SECOND;
  my $used = $cpu - $seen_cpu;
  $seen_cpu = $cpu;
  if ($heartbeats != $seen_heartbeats) {
    ($seen_heartbeats, $stalled_seconds, $silent_checks) = ($heartbeats, 0, 0);
    return;
  }
  return if $state =~ /[Tt]/;    # A debugger or a chaos experiment has stopped it.
  # Loading the program is no stall. A paused virtual machine may charge the whole pause to one thread.
  $stalled_seconds += $used < 1 ? $used : 1 if $heartbeats;
  my $limit = $plan{stallLimitMs} / 1000;
  return give_up("has not responded for $limit s of CPU time (--stall-limit)") if $stalled_seconds >= $limit;
  give_up("has not responded for $plan{silenceSecondsMax} s") if ++$silent_checks >= $plan{silenceSecondsMax};
}

sub check_stop {
  return if !$is_terminated && $cause eq 'exited';
  kill 'TERM', $agent if !defined $kill_at;
  $kill_at //= uptime() + $plan{stopDeadlineMs} / 1000;
  kill 'KILL', $agent if uptime() >= $kill_at;
}

# As the first process of a container, the monitor also inherits orphans.
sub has_agent_exited {
  while ((my $child = waitpid -1, $WNOHANG) > 0) { $wait_status = $? if $child == $agent }
  return defined $wait_status;
}

sub watch_agent {
  my $checked_at = uptime();
  until (has_agent_exited()) {
    check_stop();
    if (uptime() - $checked_at >= 1) {
      $checked_at = uptime();
      check_lease();
      check_heartbeat();
    }
    read_pipes(1);
  }
  # A child of the agent may keep the pipe open and write for ever.
  for (1 .. 16) { read_pipes(0) or last }
}

sub handle_signals {
  $SIG{$_} = sub { $is_terminated = 1 } for qw(TERM INT);
  $SIG{$_} = sub { } for qw(CHLD PIPE);
  $SIG{URG} = sub { $heartbeats++ };
  $SIG{USR1} = sub { $cause = 'restart' if $cause eq 'exited' };
  $SIG{USR2} = sub { $cause = 'supervise' };
}

sub recover_from {
  report("troupe: the monitor failed: $_[0]" =~ s/\n$//r);
  $cause = 'supervise';
  return if !$agent || defined $wait_status;
  kill 'KILL', $agent;
  waitpid $agent, 0;
  $wait_status = $?;
}

read_plan();
my $started_at = uptime();
exit 0 if !@ARGV;    # This run only shows that the script works on this machine.
handle_signals();
my $seconds = eval {
  $was_overdue = is_lease_overdue();
  start_agent();
  watch_agent();
  int(uptime() - $started_at);
};
recover_from($@) if !defined $seconds;
$is_ready = 0;
write_status();
$SIG{$_} = 'DEFAULT' for qw(TERM INT);
if ($is_terminated) {
  unlink $plan{runFile};
  exit 0;
}
$ENV{TROUPE_AGENT_EXIT} = join ' ', $cause, $wait_status // 0, $seconds // 0, $plan{failures};
exec { $ARGV[0] } @ARGV;
die "failed to start $ARGV[0]: $!\n";
