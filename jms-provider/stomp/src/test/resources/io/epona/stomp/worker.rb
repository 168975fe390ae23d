# Sends COUNT jobs without waiting for receipts. With a COUNT of 0 it does one job, and leaves the prefetched ones unread.
require "stomp"

port, queue, login, passcode, count = ARGV
connection = Stomp::Connection.new(hosts: [{ host: "127.0.0.1", port: port.to_i, login: login, passcode: passcode }])
count.to_i.times { |i| connection.publish(queue, i.to_s.ljust(1000), persistent: true) }
if count == "0"
  connection.subscribe(queue, ack: "client")
  job = connection.receive
  puts "#{job.body.strip} #{job.headers["persistent"]}"
  connection.ack(job.headers["message-id"])
end
connection.disconnect
