# Precedes the other scripts.
use strict;
use warnings;

# Returns whether the call succeeded. Strings are passed as pointers to copies, so this is not for calls with output.
sub call { my ($name, @arguments) = @_; syscall($SYS{$name}, @arguments) >= 0 }

# Returns the type and the mount flags.
sub file_system_of {
  my ($path, $result) = ($_[0], "\0" x 120);
  syscall($SYS{statfs}, $path, $result) == 0 or die "failed to inspect the file system of $path: $!\n";
  unpack 'q @80 q', $result;
}
