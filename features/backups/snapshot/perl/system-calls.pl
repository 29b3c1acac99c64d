# Precedes the other scripts, and takes their first argument: Node's `process.arch`.
use strict;

my $architecture = shift;
my $column = { x64 => 0, arm64 => 1 }->{$architecture} // die "the $architecture architecture is not supported\n";
my %SYS = (
  fchownat => [260, 54], lgetxattr => [192, 9], llistxattr => [195, 12], lremovexattr => [198, 15],
  lsetxattr => [189, 6], mknodat => [259, 33], mount => [165, 40], prctl => [157, 167], sendfile => [40, 71],
  statfs => [137, 43], statx => [332, 291], syncfs => [306, 267], unshare => [272, 97], utimensat => [280, 88],
);
$_ = $_->[$column] for values %SYS;

# Returns whether the call succeeded. Strings are passed as pointers to copies, so this is not for calls with output.
sub call { my ($name, @arguments) = @_; syscall($SYS{$name}, @arguments) >= 0 }

# Returns the type and the mount flags.
sub file_system_of {
  my ($path, $result) = ($_[0], "\0" x 120);
  syscall($SYS{statfs}, $path, $result) == 0 or die "failed to inspect the file system of $path: $!\n";
  unpack 'q @80 q', $result;
}
