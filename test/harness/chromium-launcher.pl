#!/usr/bin/env perl
# Runs $TROUPE_CHROMIUM without access to routing sockets.
#
# Chromium fails its pending requests with ERR_NETWORK_CHANGED, even those to loopback, whenever an interface gains or
# loses an address, and other tests start containers all the time. No flag turns that off. If Chromium cannot open a
# NETLINK_ROUTE socket, it assumes that the network never changes.
use strict;
use warnings;

my ($prctl, $socket) = split /,/, $ENV{TROUPE_SYSCALLS};
my ($load, $jump_if_equal, $return) = (0x20, 0x15, 0x06);
my @filter = (
  [$load, 0, 0, 0],  [$jump_if_equal, 0, 5, $socket],    # The system call
  [$load, 0, 0, 16], [$jump_if_equal, 0, 3, 16],         # Its domain is AF_NETLINK
  [$load, 0, 0, 32], [$jump_if_equal, 0, 1, 0],          # Its protocol is NETLINK_ROUTE
  [$return, 0, 0, 0x00050000 | 97],                      # Fail with EAFNOSUPPORT
  [$return, 0, 0, 0x7fff0000],                           # Allow
);
my $instructions = join '', map { pack 'SCCL', @$_ } @filter;
my $program = pack 'S x6 P', scalar @filter, $instructions;
# PR_SET_NO_NEW_PRIVS, and PR_SET_SECCOMP with a filter.
syscall(0 + $prctl, 38, 1, 0, 0, 0) == 0 and syscall(0 + $prctl, 22, 2, $program) == 0
  or warn "cannot hide network changes from Chromium: $!\n";
exec { $ENV{TROUPE_CHROMIUM} } $ENV{TROUPE_CHROMIUM}, @ARGV or die "cannot run $ENV{TROUPE_CHROMIUM}: $!\n";
