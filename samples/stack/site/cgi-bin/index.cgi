#!/bin/sh
# httpd runs this for each request to /. A deploy's check sends HEAD, which is no visit.
if [ "$REQUEST_METHOD" = HEAD ]; then
  printf 'Content-Type: text/plain\r\n\r\n'
  exit
fi
count=$(printf 'INCR visits\r\nQUIT\r\n' | nc redis 6379 | sed -n 's/^:\([0-9]*\).*/\1/p')
if [ -z "$count" ]; then
  printf 'Status: 503 Service Unavailable\r\n\r\nRedis does not answer.\n'
  exit
fi
date >>/data/visits.log
printf 'Content-Type: text/plain\r\n\r\n'
echo "$GREETING! Visits: $count in Redis, $(wc -l </data/visits.log) in a file."
