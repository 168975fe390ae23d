# Sends COUNT jobs without waiting for receipts. With a COUNT of 0 it does one job, and leaves the prefetched ones unread.
use strict;
use warnings;
use Net::Stomp;

my ($port, $queue, $login, $passcode, $count) = @ARGV;
my $stomp = Net::Stomp->new({hostname => '127.0.0.1', port => $port});
$stomp->connect({login => $login, passcode => $passcode});
$stomp->send({destination => $queue, body => sprintf('%-1000d', $_), persistent => 1}) for 0 .. $count - 1;
if ($count == 0) {
    $stomp->subscribe({destination => $queue, ack => 'client'});
    my $job = $stomp->receive_frame;
    printf "%d %s\n", $job->body, $job->headers->{persistent};
    $stomp->ack({frame => $job});
}
$stomp->disconnect;
