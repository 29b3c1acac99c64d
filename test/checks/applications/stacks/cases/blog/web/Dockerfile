FROM troupe/test-postgresql:1 AS runtime
ARG RELEASE
COPY . /app
RUN echo "$RELEASE" > /app/www/release
USER postgres
ENTRYPOINT ["/app/start"]

FROM runtime AS debug
ENV SITE_TITLE="the wrong stage" WRONG_STAGE=1
