# Copies volumes that pods are changing, with as little work as possible while the pods are frozen. File contents are
# collected by inode, so renames, deletions and hard links cost nothing. The directory trees are built afterwards.
#
# The arguments are an empty staging directory and the volumes' directories. The requests, in order, are:
#   measure   Notes each file's change time. Answers with the bytes and inodes that the copy needs.
#   prepare   Flushes the file system, then copies the contents.
#   capture   Lists all entries, and copies the contents that may have changed since `measure`.
#   verify    Answers `changed` if anything has changed since `capture`.
#   build     Creates STAGING/NAME for each volume.
#   count     Answers with each volume's number of stored files, or with `lookalike` if restic would miss a change.
#
# `capture` lists the files of volume N in STAGING/.listed-N, if that exists. The next backup provides this list as
# STAGING/.known-N. A file that it proves unchanged is "stored": its copy is one hole, which restic must not read.
# restic knows only its path, size and modification time. A "lookalike" has kept these, but may have changed.
#
# For a volume that restic reads in place, the staging directory is '', and the requests are:
#   survey FROM TO   Flushes. Answers `unproven` if a change time proves nothing, or is between these seconds.
#   now              Answers with the seconds before and after all timestamps that the present can give out.
#
# A host path's argument has several lines: NAME, the machine's root directory, the path, and directories to leave out.
#
# Each access names one entry of the working directory and follows no symlink, so nothing outside a volume is read.
no warnings qw(newline recursion);    # A name may end in a line feed, and DEPTH_MAX bounds the recursion.
use Errno qw(ENOENT ENOTDIR ELOOP EINVAL ENXIO ENODATA EOPNOTSUPP);
use Fcntl qw(:DEFAULT :mode O_DIRECTORY O_NOFOLLOW);

use constant {
  AT_FDCWD => -100, AT_SYMLINK_NOFOLLOW => 0x100, O_PATH => 0x200000, STATX_BASIC_STATS => 0x7ff, SEEK_DATA => 3,
  SEEK_HOLE => 4, FICLONE => 0x40049409, PR_SET_PDEATHSIG => 1, SIGKILL => 9, XATTR_BYTES_MAX => 65536,
};
# Each level holds a descriptor open, and each entry takes about 500 bytes of memory.
use constant { DEPTH_MAX => 512, ENTRIES_MAX => 2_000_000 };
# A second change within this time may get the same timestamp.
use constant TICK_SECONDS => 2;
# A write to a mapped page that is already dirty changes no timestamp. On ext4, XFS, Btrfs and F2FS, the first write
# after a flush does. Elsewhere, as on tmpfs, timestamps prove nothing.
my %STAMPS_MAPPED_WRITES = map { $_ => 1 } 0xef53, 0x58465342, 0x9123683e, 0xf2f52010;

my ($staging, @volumes) = @ARGV;
my ($contents, $list_file) = ("$staging/.contents", "$staging/.list");
my ($buffer, $entries, $boot_time, $captured) = ("\0" x XATTR_BYTES_MAX, 0, 0);
# By inode: the change time that proves a file unchanged, whether `prepare` copied it, whether its copy is final, and
# its number of names.
my (%stamps, %copied, %is_captured, %links);
# By volume: the last backup's files by path, and the number of stored files.
my (@known, @stored_counts, $has_lookalike);
# The current entry. $stamp, $mtime and $size are packed.
my ($name, $inode, $mode, $uid, $gid, $blocks, $stamp, $mtime, $major, $minor, $device, $size, $path, $volume_index);
# In a host path: the directories to leave out, and while the top entry is the current one, the name of its copy.
my (%excluded, $alias);

sub fail { die "failed to $_[0] \"" . (($name // '') =~ s/[^ -~]/?/gr) . "\": $!\n" }
sub fail_unless_gone { grep { $! == $_ } ENOENT, ENOTDIR, ELOOP or fail('read'); return }

sub boot_time {
  open(my $file, '<', '/proc/uptime') or die "failed to read the uptime: $!\n";
  my ($uptime) = split ' ', <$file>;
  time - $uptime;
}

# Calls $enter for each entry, with a directory's entries after it, followed by a call of $leave.
sub visit {
  my ($parent, $above, $depth, $enter, $leave) = @_;
  die 'the volumes have more than ', ENTRIES_MAX, " files\n" if ++$entries > ENTRIES_MAX;
  die 'directories are nested more than ', DEPTH_MAX, " deep\n" if $depth > DEPTH_MAX;
  syscall($SYS{statx}, AT_FDCWD, $name, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, $buffer) == 0
    or return fail_unless_gone();
  ($uid, $gid, $mode, $inode, $size, $blocks, $stamp, $mtime, $major, $minor, $device)
    = unpack '@20 L L S @32 Q a8 Q @96 a12 @112 a16 L L Q', $buffer;
  $inode .= "-$device";
  my $own_path = $path = "$above/$name";
  if (!S_ISDIR($mode)) { $enter->(); return }
  sysopen(my $handle, $name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW) or return fail_unless_gone();
  return if %excluded && is_excluded($handle);
  opendir(my $directory, '/proc/self/fd/' . fileno $handle) or return fail_unless_gone();
  close $handle;
  $enter->();
  chdir $directory or fail('enter');
  while (1) {
    $! = 0;
    $name = readdir($directory) // last;
    visit($directory, $own_path, $depth + 1, $enter, $leave) if $name ne '.' && $name ne '..';
  }
  fail_unless_gone() if $!;
  chdir $parent or fail('leave the directory of');
  $leave->() if $leave;
  1;
}

# A node in a container does not know the path of Troupe's data directory, but its files give it away.
sub is_excluded { $excluded{ join '-', (stat $_[0])[0, 1] } || lstat "$name/admin.kubeconfig" && lstat "$name/cluster-id" }

# Follows a symlink only in the machine's root directory, where no container's mount reaches.
sub walk_host_path {
  my ($argument, $enter, $leave) = @_;
  ($alias, my ($root, $host_path, @left_out)) = split /\n/, $argument;
  my ($flags, $is_found, undef, @names) = (O_RDONLY | O_DIRECTORY, 0, split m{/}, $host_path);
  %excluded = map { join('-', (stat)[0, 1]) => 1 } @left_out;
  chdir "$root/" or die "failed to enter the root directory: $!\n";
  while ($name = shift @names, @names) {
    my $handle;
    sysopen($handle, $name, $flags) and chdir $handle or fail('enter');
    $flags |= O_NOFOLLOW;
  }
  opendir(my $parent, '.') or fail('find');
  visit($parent, '', 0, sub {
    $is_found ||= S_ISDIR($mode) || S_ISREG($mode) or return;
    $enter->();
    undef $alias;
  }, $leave);
  $is_found or die "$host_path is missing, a symbolic link, or Troupe's own directory\n";
  %excluded = ();
}

sub walk {
  $entries = 0;
  for my $index (0 .. $#volumes) {
    my $volume = $volumes[$volume_index = $index];
    if ($volume !~ m{^/}) { walk_host_path($volume, @_); next }
    (my $above, $name) = $volume =~ m{^(.*/)(.+)$}s;
    opendir(my $parent, $above) or fail('find');
    chdir $parent and visit($parent, '', 0, @_) or die "the volume's directory $volume is missing\n";
  }
}

# Returns nothing if the file is gone. O_PATH opens no device or pipe that has taken its place.
sub open_file {
  sysopen(my $handle, $name, O_PATH | O_NOFOLLOW) or return fail_unless_gone();
  -f $handle or return;
  sysopen(my $file, '/proc/self/fd/' . fileno $handle, O_RDONLY) or fail('read');
  $file;
}

sub copy_content {
  my ($from, $size, $target) = ($_[0], -s $_[0] || 0, "$contents/$inode");
  # Overwriting the earlier copy is faster, but would leave its data in the holes.
  unlink $target if $copied{$inode} && (sysseek($from, 0, SEEK_HOLE) // 0) < $size;
  sysopen(my $to, $target, O_WRONLY | O_CREAT, 0600) or fail('copy');
  truncate $to, $size or fail('copy');
  return if ioctl $to, FICLONE, fileno $from;
  for (my $at = 0; $at < $size;) {
    $at = sysseek($from, $at, SEEK_DATA);
    my $end = $at && sysseek($from, $at, SEEK_HOLE) or return $! == ENXIO || fail('read');
    sysseek($from, $at, 0) && sysseek($to, $at, 0) or fail('copy');
    while ($at < $end) {
      my $sent = syscall($SYS{sendfile}, fileno $to, fileno $from, 0, $end - $at) or return;
      $sent > 0 or fail('copy');
      $at += $sent;
    }
  }
}

sub can_clone {
  my $from = open_file() or return;
  open(my $to, '>', "$staging/.clone") or fail('copy');
  unlink "$staging/.clone";
  ioctl($to, FICLONE, fileno $from) ? 1 : 0;
}

sub read_attributes {
  my $length = syscall($SYS{llistxattr}, $name, $buffer, XATTR_BYTES_MAX) or return;
  return $! == EOPNOTSUPP ? () : fail_unless_gone() if $length < 0;
  map {
    $length = syscall($SYS{lgetxattr}, $name, $_, $buffer, XATTR_BYTES_MAX);
    $length >= 0 ? ($_, substr $buffer, 0, $length) : $! == ENODATA ? () : fail_unless_gone();
  } split /\0/, substr $buffer, 0, $length;
}

# By device: an open file for syncfs, if the file system's timestamps can be trusted.
my %flushable;

sub is_flushable {
  return $flushable{$device} if exists $flushable{$device};
  my $file = open_file() or return;
  $flushable{$device} = $STAMPS_MAPPED_WRITES{ (file_system_of('/proc/self/fd/' . fileno $file))[0] } && $file;
}

sub flush {
  call('syncfs', fileno $_) or die "failed to flush the volume's file system: $!\n" for grep { $_ } values %flushable;
}

# A clock that is set back and forth could give out a timestamp of whole seconds again.
sub has_precise_stamp { unpack '@8 L', $stamp }

sub stamp_at_measure { $stamps{$inode} // '' }

# Returns `stored`, `lookalike` or `changed`.
sub compare_with_known {
  my $before = $known[$volume_index] && $known[$volume_index]{$path} or return 'changed';
  return 'changed' if index($before, $size . $mtime) != 0;
  $before eq $size . $mtime . $inode . $stamp || !unpack('Q', $size) ? 'stored' : 'lookalike';
}

sub read_known {
  my ($index, %files) = @_;
  open(my $list, '<', "$staging/.known-$index") or return undef;
  while (read($list, my $length, 4) // fail('list')) {
    read($list, my $record, unpack 'N', $length) or fail('list');
    my ($key, $value) = unpack 'N/a a*', $record;
    $files{$key} = $value;
  }
  \%files;
}

sub write_listed {
  my ($list) = @_;
  # restic changes modification times that it cannot represent.
  my $is_proven = stamp_at_measure() eq $stamp && has_precise_stamp() && unpack('Q', $mtime) < 2**32;
  print $list pack 'N/a', pack 'N/a a*', $path, $size . $mtime . ($is_proven ? $inode . $stamp : '');
}

# A volume with a lookalike is copied in full.
sub measure {
  my ($bytes, $recent, $is_outdated, %clones) = (0, time - TICK_SECONDS);
  %stamps = ();
  $boot_time = boot_time();
  walk(sub {
    $bytes += S_ISDIR($mode) ? 4096 : 256;
    return if !S_ISREG($mode);
    my $state = compare_with_known();
    ($known[$volume_index], $is_outdated) = (undef, 1) if $state eq 'lookalike';
    return if exists $stamps{$inode};
    $stamps{$inode} = is_flushable() && unpack('q', $stamp) < $recent ? $stamp : '';
    $bytes += $blocks * 512 if $blocks && $state ne 'stored' && !($clones{$device} //= can_clone());
  });
  $is_outdated ? measure() : "$bytes $entries";
}

sub prepare {
  flush();
  walk(sub {
    return if !S_ISREG($mode) || $copied{$inode} || compare_with_known() eq 'stored';
    my $file = open_file() or return;
    return if index($inode, (stat $file)[1] . '-') != 0;
    copy_content($file);
    $copied{$inode} = 1;
  });
  'ok';
}

# Returns false if the file is gone.
sub capture_content {
  my ($listed) = @_;
  my $state = compare_with_known();
  $has_lookalike = 1 if $state eq 'lookalike';
  if ($state eq 'stored') {
    $stored_counts[$volume_index]++;
  } elsif (!$is_captured{$inode}) {
    copy_content(open_file() // return) if !$copied{$inode} || stamp_at_measure() ne $stamp;
    $is_captured{$inode} = 1;
  }
  write_listed($listed) if $listed;
  ++$links{$inode};
}

sub capture {
  # A clock that was set back gives out the same timestamps again.
  if ($boot_time - boot_time() > TICK_SECONDS) {
    %stamps = ();
    $has_lookalike = grep { $_ } @known;
  }
  my @listed = map { my $file; open($file, '+<', "$staging/.listed-$_") ? $file : undef } 0 .. $#volumes;
  open(my $list, '>', $list_file) or fail('list');
  walk(sub {
    $captured .= $inode . $stamp;
    my $target = S_ISLNK($mode) ? readlink($name) // return $! == EINVAL || fail_unless_gone() : '';
    return if S_ISREG($mode) && !capture_content($listed[$volume_index]);
    my $number = $major << 8 | $minor & 0xff | $minor >> 8 << 20;
    my @fields = ($alias // $name, $inode, $mode, $uid, $gid, $mtime, $size, $number, $target);
    print $list pack 'N/a', pack '(N/a)*', @fields, read_attributes();
  }, sub { print $list pack 'N', 0 });
  close $_ or fail('list') for $list, grep { $_ } @listed;
  'ok';
}

sub verify {
  my $found;
  walk(sub { $found .= $inode . $stamp });
  $found eq $captured ? 'ok' : 'changed';
}

sub create_hole {
  my ($file, $bytes) = @_;
  sysopen(my $handle, $file, O_WRONLY | O_CREAT, 0600) or fail('create');
  truncate $handle, $bytes or fail('create');
}

sub create_file {
  my ($key, $bytes) = @_;
  if (!$is_captured{$key}) {
    return create_hole($name, $bytes) if $links{$key} == 1;
    create_hole("$contents/$key", $bytes);
    $is_captured{$key} = 1;
  }
  --$links{$key} ? link "$contents/$key", $name : rename "$contents/$key", $name or fail('create');
}

# Creates the listed entries up to the end of the working directory.
sub create_entries {
  my ($list) = @_;
  while (read($list, my $length, 4) // fail('list')) {
    read($list, my $record, unpack('N', $length) || last) or fail('list');
    my ($entry, $key, $type, $user, $group, $time, $bytes, $number, $target, %attributes) = unpack '(N/a)*', $record;
    $name = $entry;
    if (S_ISDIR($type)) {
      mkdir $entry, 0700 and chdir $entry or fail('create');
      create_entries($list);
      chdir '..' or fail('leave the directory of');
    } elsif (S_ISREG($type)) {
      create_file($key, unpack 'Q', $bytes);
    } else {
      S_ISLNK($type) ? symlink $target, $entry : call('mknodat', AT_FDCWD, $entry, 0 + $type, 0 + $number)
        or fail('create');
    }
    $name = $entry;
    # The owner comes first, because changing it clears setuid bits and capabilities.
    call('fchownat', AT_FDCWD, $entry, 0 + $user, 0 + $group, AT_SYMLINK_NOFOLLOW) or fail('set the owner of');
    call('lsetxattr', $entry, $_, $attributes{$_}, length $attributes{$_}, 0) or fail('set an extended attribute of')
      for keys %attributes;
    S_ISLNK($type) or chmod S_IMODE($type), $entry or fail('set the mode of');
    call('utimensat', AT_FDCWD, $entry, $time x 2, AT_SYMLINK_NOFOLLOW) or fail('set the time of');
  }
}

sub build {
  open(my $list, '<', $list_file) and chdir $staging or fail('list');
  create_entries($list);
  'ok';
}

sub count { $has_lookalike ? 'lookalike' : join ' ', map { $stored_counts[$_] // 0 } 0 .. $#volumes }

sub survey {
  my ($from, $to, $is_unproven) = @_;
  walk(sub {
    return if !S_ISREG($mode);
    my $seconds = unpack 'q', $stamp;
    $is_unproven = 1 if !is_flushable() || !has_precise_stamp() || $seconds >= $from && $seconds <= $to;
  });
  flush();
  $is_unproven ? 'unproven' : 'ok';
}

sub now { join ' ', time - TICK_SECONDS, time }

$0 = "troupe-copy $staging";
$| = 1;
call('prctl', PR_SET_PDEATHSIG, SIGKILL);
if ($staging ne '') {
  # The copies would inherit it.
  call('lremovexattr', $staging, 'system.posix_acl_default');
  mkdir $contents, 0700 or die "failed to create $contents: $!\n";
  @known = map { read_known($_) } 0 .. $#volumes;
}
my %requests = (
  measure => \&measure, prepare => \&prepare, capture => \&capture, verify => \&verify, build => \&build,
  count => \&count, survey => \&survey, now => \&now,
);
while (my $line = <STDIN>) {
  my ($request, @arguments) = split ' ', $line;
  print $requests{$request}->(@arguments), "\n";
}
