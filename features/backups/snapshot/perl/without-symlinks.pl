# Runs a command in a private mount namespace, where a directory is read-only and the kernel follows no symlink and
# opens no device in it. The arguments are the directory and the command. Fails before Linux 5.10.
use constant {
  CLONE_NEWNS => 0x20000, MS_RDONLY => 1, MS_NOSUID => 2, MS_NODEV => 4, MS_NOEXEC => 8, MS_REMOUNT => 32,
  MS_NOSYMFOLLOW => 256, MS_BIND => 0x1000, MS_REC => 0x4000, MS_SLAVE => 0x80000, ST_NOSYMFOLLOW => 0x2000,
};

my ($directory, @command) = @ARGV;
my $flags = MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_NOSYMFOLLOW;

call('unshare', CLONE_NEWNS) && call('mount', 0, '/', 0, MS_REC | MS_SLAVE, 0)
  && call('mount', $directory, $directory, 0, MS_BIND | MS_REC, 0)
  && call('mount', 0, $directory, 0, MS_REMOUNT | MS_BIND | $flags, 0)
  or die "failed to mount the volume read-only: $!\n";
# Old kernels ignore the flag.
(file_system_of($directory))[1] & ST_NOSYMFOLLOW or die "the kernel lacks the mount option nosymfollow\n";

my ($name) = $directory =~ m{([^/]+)$};
open(my $mounts, '<', '/proc/self/mountinfo') or die "failed to list mounts: $!\n";
index((split ' ')[4], "/$name/") < 0 or die "another file system is mounted in the volume\n" for <$mounts>;
exec { $command[0] } @command or die "failed to run $command[0]: $!\n";
