# Like the official image: it runs as a named user, who owns the directory of the volume.
FROM troupe/test-postgresql:1
RUN echo 'postgres:x:999:' >> /etc/group && mkdir -p /var/lib/postgresql/data /var/run/postgresql \
 && chown -R postgres:postgres /var/lib/postgresql /var/run/postgresql
ENV PGDATA=/var/lib/postgresql/data
USER postgres
VOLUME /var/lib/postgresql/data
EXPOSE 5432
STOPSIGNAL SIGINT
