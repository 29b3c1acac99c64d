# Sends one request to hold-sockets.pl and prints the reply. Sockets go to Node.js over its IPC channel, descriptor 3.
my ($request) = @ARGV;
socket my $holder, $AF_UNIX, $SOCK_STREAM, 0 or die "socket: $!\n";
connect $holder, $control_address or die "connect: $!\n";
is_trusted($holder) or die "the socket is not a holder's\n";
syswrite $holder, $request;
if ($request eq 'sockets') {
  open my $channel, '+<&=', 3 or die "no IPC channel: $!\n";
  for my $type ('dgram.Socket', 'net.Server') {
    my $message = qq({"cmd":"NODE_HANDLE","type":"$type","dgramType":"udp4","msg":"socket"}\n);
    send_descriptor($channel, $message, receive_descriptor($holder)) or die "sendmsg: $!\n";
    readline $channel;    # The acknowledgement.
  }
}
print while <$holder>;
