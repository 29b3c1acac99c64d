/**
 * Perl that defines `map_file(PATH, BYTES)`, which returns the address of a shared mapping, and `poke(ADDRESS, DATA)`.
 * Perl cannot write to an address, so it reads into it from a pipe.
 */
export const MAPPING_FUNCTIONS = `
my ($mmap, $read) = (${process.arch === 'x64' ? '9, 0' : '222, 63'});
pipe my $from, my $to;
sub map_file { open my $file, '+<', $_[0] or die $!; syscall $mmap, 0, $_[1], 3, 1, fileno $file, 0 }
sub poke { syswrite $to, $_[1]; syscall($read, fileno $from, 0 + $_[0], length $_[1]) > 0 or die $! }
`;
