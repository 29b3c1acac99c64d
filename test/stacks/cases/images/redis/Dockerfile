FROM troupe/test-redis:1
RUN adduser -D -H -u 998 redis && mkdir /data && chown redis:redis /data
USER redis
WORKDIR /data
CMD ["redis-server", "--protected-mode", "no"]
