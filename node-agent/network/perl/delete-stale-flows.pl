# Deletes IPv4 conntrack entries that route to removed endpoints, and prints how many it found.
#
# Each input line is one of:
#   FRONTEND ENDPOINT...   Deletes the UDP flows to this frontend that go to any other endpoint.
#   left ENDPOINT...       Deletes the TCP connections to these removed endpoints whose first packet has been
#                          unanswered for a second, or that are waiting for their last ACK.
# Frontends and endpoints are written as ADDRESS:PORT. Port 0 stands for all ports.
use strict;
use warnings;
use Socket;

# linux/netlink.h and linux/socket.h
use constant {
  AF_NETLINK => 16, NETLINK_NETFILTER => 12,
  NLMSG_HDRLEN => 16, NLMSG_ERROR => 2, NLMSG_DONE => 3,
  NLM_F_REQUEST => 0x1, NLM_F_ACK => 0x4, NLM_F_DUMP => 0x300,
  NLA_HDRLEN => 4, NLA_F_NESTED => 0x8000, NLA_TYPE_MASK => 0x3fff,
};

# linux/netfilter/nfnetlink.h, nfnetlink_conntrack.h and nf_conntrack_tcp.h
use constant {
  NFNL_SUBSYS_CTNETLINK => 1, NFGENMSG_LEN => 4,
  IPCTNL_MSG_CT_GET => 1, IPCTNL_MSG_CT_DELETE => 2,
  CTA_TUPLE_ORIG => 1, CTA_TUPLE_REPLY => 2, CTA_PROTOINFO => 4, CTA_TIMEOUT => 7, CTA_ID => 12, CTA_FILTER => 25,
  CTA_TUPLE_IP => 1, CTA_TUPLE_PROTO => 2,
  CTA_IP_V4_SRC => 1, CTA_IP_V4_DST => 2,
  CTA_PROTO_NUM => 1, CTA_PROTO_SRC_PORT => 2, CTA_PROTO_DST_PORT => 3,
  CTA_PROTOINFO_TCP => 1, CTA_PROTOINFO_TCP_STATE => 1,
  CTA_FILTER_ORIG_FLAGS => 1, CTA_FILTER_REPLY_FLAGS => 2, CTA_FILTER_F_CTA_IP_SRC => 1,
  TCP_CONNTRACK_SYN_SENT => 1, TCP_CONNTRACK_LAST_ACK => 6,
};

use constant { PROTOCOL_TCP => 6, PROTOCOL_UDP => 17, HEADERS_LEN => NLMSG_HDRLEN + NFGENMSG_LEN, BUFFER_LEN => 65536 };

my (%endpoints_of, %is_removed);
while (<STDIN>) {
  my ($frontend, @endpoints) = split;
  if ($frontend eq 'left') { $is_removed{$_} = 1 for @endpoints }
  else { $endpoints_of{$frontend} = { map { $_ => 1 } @endpoints } }
}

my $has_sysctl = open(my $sysctl, '<', '/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_sent');
my $syn_timeout_seconds = $has_sysctl && <$sysctl> || 120;

socket(my $netlink, AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER) or die "socket: $!";

# Returns what follows the first item. Messages and attributes are padded to four bytes.
sub skip {
  my ($bytes, $length) = @_;
  $length = ($length + 3) & ~3;
  return $length < length $bytes ? substr($bytes, $length) : '';
}

# Returns the attributes' payloads by type.
sub parse_attributes {
  my ($bytes) = @_;
  my %payloads;
  while (length $bytes >= NLA_HDRLEN) {
    my ($length, $type) = unpack 'S S', $bytes;
    last if $length < NLA_HDRLEN;
    $payloads{ $type & NLA_TYPE_MASK } = substr $bytes, NLA_HDRLEN, $length - NLA_HDRLEN;
    $bytes = skip($bytes, $length);
  }
  return \%payloads;
}

sub attribute {
  my ($type, $payload) = @_;
  my $bytes = pack('S S', NLA_HDRLEN + length $payload, $type) . $payload;
  return $bytes . "\0" x (-length($bytes) & 3);
}

sub nested {
  my ($type, @attributes) = @_;
  return attribute(NLA_F_NESTED | $type, join '', @attributes);
}

sub send_request {
  my ($type, $flags, $body) = @_;
  $type |= NFNL_SUBSYS_CTNETLINK << 8;
  my $header = pack('L S S L L', HEADERS_LEN + length $body, $type, NLM_F_REQUEST | $flags, 1, 0);
  return send($netlink, $header . pack('C C n', AF_INET, 0, 0) . $body, 0, pack('S S L L', AF_NETLINK, 0, 0, 0));
}

# An ICMP flow has no ports.
sub port_of { return defined $_[0] ? unpack('n', $_[0]) : '' }

# Returns the protocol, and the source and destination as ADDRESS:PORT.
sub parse_tuple {
  my $tuple = parse_attributes(shift);
  my ($ip, $proto) = map { parse_attributes($tuple->{$_}) } CTA_TUPLE_IP, CTA_TUPLE_PROTO;
  return {
    protocol => scalar unpack('C', $proto->{ +CTA_PROTO_NUM }),
    source => inet_ntoa($ip->{ +CTA_IP_V4_SRC }) . ':' . port_of($proto->{ +CTA_PROTO_SRC_PORT }),
    destination => inet_ntoa($ip->{ +CTA_IP_V4_DST }) . ':' . port_of($proto->{ +CTA_PROTO_DST_PORT }),
  };
}

sub any_port { return $_[0] =~ s/:\d+$/:0/r }

sub is_stale {
  my ($flow) = @_;
  my ($original, $reply) = map { parse_tuple($flow->{$_}) } CTA_TUPLE_ORIG, CTA_TUPLE_REPLY;
  my $endpoint = $reply->{source};
  if ($original->{protocol} == PROTOCOL_UDP) {
    my $endpoints = $endpoints_of{ $original->{destination} } // $endpoints_of{ any_port($original->{destination}) };
    return $endpoints && !$endpoints->{$endpoint} && !$endpoints->{ any_port($endpoint) };
  }
  return 0 unless $original->{protocol} == PROTOCOL_TCP && ($is_removed{$endpoint} || $is_removed{ any_port($endpoint) });
  my $tcp = parse_attributes(parse_attributes($flow->{ +CTA_PROTOINFO })->{ +CTA_PROTOINFO_TCP });
  my $state = unpack 'C', $tcp->{ +CTA_PROTOINFO_TCP_STATE };
  return 1 if $state == TCP_CONNTRACK_LAST_ACK;
  return $state == TCP_CONNTRACK_SYN_SENT && unpack('N', $flow->{ +CTA_TIMEOUT }) < $syn_timeout_seconds - 1;
}

# A filter that makes the kernel list only the flows whose replies come from the address.
sub reply_source_filter {
  my ($address) = @_;
  my $tuple = nested(CTA_TUPLE_REPLY, nested(CTA_TUPLE_IP, attribute(CTA_IP_V4_SRC, inet_aton($address))));
  my $original_fields = attribute(CTA_FILTER_ORIG_FLAGS, pack 'L', 0);
  my $reply_fields = attribute(CTA_FILTER_REPLY_FLAGS, pack 'L', CTA_FILTER_F_CTA_IP_SRC);
  return $tuple . nested(CTA_FILTER, $original_fields, $reply_fields);
}

# Returns the attributes that identify each stale flow.
sub find_stale {
  my ($filter) = @_;
  my @found;
  send_request(IPCTNL_MSG_CT_GET, NLM_F_DUMP, $filter) or die "send: $!";
  while (1) {
    defined recv($netlink, my $buffer, BUFFER_LEN, 0) or die "recv: $!";
    while (length $buffer >= NLMSG_HDRLEN) {
      my ($length, $type) = unpack 'L S', $buffer;
      die 'failed to list conntrack entries: error ' . unpack('l', substr $buffer, NLMSG_HDRLEN, 4)
        if $type == NLMSG_ERROR;
      return @found if $type == NLMSG_DONE;
      my $flow = parse_attributes(substr $buffer, HEADERS_LEN, $length - HEADERS_LEN);
      push @found, nested(CTA_TUPLE_ORIG, $flow->{ +CTA_TUPLE_ORIG }) . attribute(CTA_ID, $flow->{ +CTA_ID })
        if is_stale($flow);
      $buffer = skip($buffer, $length);
    }
  }
}

my %removed_addresses = map { (split /:/)[0] => 1 } keys %is_removed;
my @stale = %endpoints_of ? find_stale('') : ();
push @stale, find_stale(reply_source_filter($_)) for keys %removed_addresses;
for my $flow (@stale) {
  # The result is ignored, because the flow may have expired meanwhile.
  send_request(IPCTNL_MSG_CT_DELETE, NLM_F_ACK, $flow);
  recv($netlink, my $result, BUFFER_LEN, 0);
}
print scalar @stale;
