FROM troupe/test-redis:1
RUN echo 'redis:x:998:998::/data:/bin/sh' >> /etc/passwd && echo 'redis:x:998:' >> /etc/group \
 && mkdir /data && chown redis:redis /data
USER redis
WORKDIR /data
CMD ["redis-server", "--protected-mode", "no"]
