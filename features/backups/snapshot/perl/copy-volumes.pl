# Copies volumes that pods are changing, with as little work as possible while the pods are frozen. File contents are
# collected by inode, so renames, deletions and hard links cost nothing. The directory trees are built afterwards.
#
# The arguments are an empty staging directory and the volumes' directories. The requests, in order, are:
#   measure   Notes each file's change time. Answers with the bytes and inodes that the copy needs.
#   prepare   Flushes the file system, then copies the contents.
#   capture   Lists all entries, and copies the contents that may have changed since `measure`.
#   verify    Answers `changed` if anything has changed since `capture`.
#   build     Creates STAGING/NAME for each volume.
#
# A host path's argument has several lines: NAME, the machine's root directory, the path, and directories to leave out.
#
# Each access names one entry of the working directory and follows no symlink, so nothing outside a volume is read.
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
my ($buffer, $entries, $boot_time, $captured) = ("\0" x XATTR_BYTES_MAX);
# By inode: the change time that proves a file unchanged, whether it was copied, and its number of names.
my (%stamps, %copied, %links);
# The current entry. $stamp and $mtime are packed.
my ($name, $inode, $mode, $uid, $gid, $blocks, $stamp, $mtime, $major, $minor, $device);
# In a host path: the directories to leave out, and while the top entry is the current one, the name of its copy.
my (%excluded, $alias);

sub fail { die "failed to $_[0] \"" . ($name =~ s/[^ -~]/?/gr) . "\": $!\n" }
sub fail_unless_gone { grep { $! == $_ } ENOENT, ENOTDIR, ELOOP or fail('read'); return }
sub boot_time { open(my $file, '<', '/proc/uptime') or die "failed to read the uptime: $!\n"; time - <$file> }

# Calls $enter for each entry, with a directory's entries after it, followed by a call of $leave.
sub visit {
  my ($parent, $depth, $enter, $leave) = @_;
  die 'the volumes have more than ', ENTRIES_MAX, " files\n" if ++$entries > ENTRIES_MAX;
  die 'directories are nested more than ', DEPTH_MAX, " deep\n" if $depth > DEPTH_MAX;
  syscall($SYS{statx}, AT_FDCWD, $name, AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS, $buffer) == 0
    or return fail_unless_gone();
  ($uid, $gid, $mode, $inode, $blocks, $stamp, $mtime, $major, $minor, $device)
    = unpack '@20 L L S @32 Q @48 Q @96 a12 @112 a16 L L Q', $buffer;
  $inode .= "-$device";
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
    visit($directory, $depth + 1, $enter, $leave) if $name ne '.' && $name ne '..';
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
  ($alias, my ($root, $path, @left_out)) = split /\n/, $argument;
  my ($flags, $is_found, undef, @names) = (O_RDONLY | O_DIRECTORY, 0, split m{/}, $path);
  %excluded = map { join('-', (stat)[0, 1]) => 1 } @left_out;
  chdir "$root/" or die "failed to enter the root directory: $!\n";
  while ($name = shift @names, @names) {
    my $handle;
    sysopen($handle, $name, $flags) and chdir $handle or fail('enter');
    $flags |= O_NOFOLLOW;
  }
  opendir(my $parent, '.') or fail('find');
  visit($parent, 0, sub {
    $is_found ||= S_ISDIR($mode) || S_ISREG($mode) or return;
    $enter->();
    undef $alias;
  }, $leave);
  $is_found or die "$path is missing, a symbolic link, or Troupe's own directory\n";
  %excluded = ();
}

sub walk {
  $entries = 0;
  for my $volume (@volumes) {
    if ($volume !~ m{^/}) { walk_host_path($volume, @_); next }
    (my $above, $name) = $volume =~ m{^(.*/)(.+)$}s;
    opendir(my $parent, $above) or fail('find');
    chdir $parent and visit($parent, 0, @_) or die "the volume's directory $volume is missing\n";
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
  unlink $target if $copied{$inode} && sysseek($from, 0, SEEK_HOLE) < $size;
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

sub measure {
  my ($bytes, $recent, %clones) = (0, time - TICK_SECONDS);
  $boot_time = boot_time();
  walk(sub {
    $bytes += S_ISDIR($mode) ? 4096 : 256;
    return if !S_ISREG($mode) || exists $stamps{$inode};
    if (!exists $flushable{$device}) {
      my $file = open_file() or return;
      $flushable{$device} = $STAMPS_MAPPED_WRITES{ (file_system_of('/proc/self/fd/' . fileno $file))[0] } && $file;
    }
    $stamps{$inode} = $flushable{$device} && unpack('q', $stamp) < $recent ? $stamp : '';
    $bytes += $blocks * 512 if $blocks && !($clones{$device} //= can_clone());
  });
  "$bytes $entries";
}

sub prepare {
  call('syncfs', fileno $_) or die "failed to flush the volume's file system: $!\n" for grep { $_ } values %flushable;
  walk(sub {
    return if !S_ISREG($mode) || $copied{$inode};
    my $file = open_file() or return;
    return if index($inode, (stat $file)[1] . '-') != 0;
    copy_content($file);
    $copied{$inode} = 1;
  });
  'ok';
}

sub capture {
  # A clock that was set back gives out the same timestamps again.
  %stamps = () if $boot_time - boot_time() > TICK_SECONDS;
  open(my $list, '>', $list_file) or fail('list');
  walk(sub {
    $captured .= $inode . $stamp;
    my $target = S_ISLNK($mode) ? readlink($name) // return $! == EINVAL || fail_unless_gone() : '';
    if (S_ISREG($mode)) {
      my $is_current = $links{$inode} || $copied{$inode} && $stamps{$inode} eq $stamp;
      copy_content(open_file() // return) if !$is_current;
      $links{$inode}++;
    }
    my $number = $major << 8 | $minor & 0xff | $minor >> 8 << 20;
    print $list pack 'N/a', pack '(N/a)*', $alias // $name,
      $inode, $mode, $uid, $gid, $mtime, $number, $target, read_attributes();
  }, sub { print $list pack 'N', 0 });
  close $list or fail('list');
  'ok';
}

sub verify {
  my $found;
  walk(sub { $found .= $inode . $stamp });
  $found eq $captured ? 'ok' : 'changed';
}

# Creates the listed entries up to the end of the working directory.
sub create_entries {
  my ($list) = @_;
  while (read($list, my $length, 4) // fail('list')) {
    read($list, my $record, unpack('N', $length) || last) or fail('list');
    my ($entry, $key, $type, $user, $group, $time, $number, $target, %attributes) = unpack '(N/a)*', $record;
    $name = $entry;
    if (S_ISDIR($type)) {
      mkdir $entry, 0700 and chdir $entry or fail('create');
      create_entries($list);
      chdir '..' or fail('leave the directory of');
    } elsif (S_ISREG($type)) {
      --$links{$key} ? link "$contents/$key", $entry : rename "$contents/$key", $entry or fail('create');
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

$0 = "troupe-copy $staging";
$| = 1;
call('prctl', PR_SET_PDEATHSIG, SIGKILL);
# The copies would inherit it.
call('lremovexattr', $staging, 'system.posix_acl_default');
mkdir $contents, 0700 or die "failed to create $contents: $!\n";
my %requests = (measure => \&measure, prepare => \&prepare, capture => \&capture, verify => \&verify, build => \&build);
while (my $request = <STDIN>) {
  chomp $request;
  print $requests{$request}->(), "\n";
}
