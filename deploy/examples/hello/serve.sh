#!/bin/sh
# PID 1 of a container ignores SIGTERM unless it has a handler.
trap 'exit 0' TERM INT
echo "$POD_NAME listens on ${POD_IP:-*}:8080"
httpd -f -p 8080 -h /www &
wait
