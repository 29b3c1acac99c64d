# A small web application and its worker. It declares no port, and has a health check for services to inherit.
FROM troupe/test-redis:1
COPY bin /usr/bin
COPY www /srv/www
RUN echo 'app:x:1500:1500::/srv:/bin/sh' >> /etc/passwd && echo 'app:x:1500:' >> /etc/group \
 && mkdir -p /srv/data && echo 'from the image' > /srv/data/notes \
 && chown -R app:app /srv/data /srv/www/static && chmod 750 /srv/data && chmod 640 /srv/data/notes
ENV PORT=8000 APP_NAME=app
HEALTHCHECK --interval=1s --timeout=5s --retries=60 CMD wget -q -O /dev/null http://127.0.0.1:$PORT/cgi-bin/api/health
CMD ["serve"]
