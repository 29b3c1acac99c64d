FROM troupe/stack-nginx-base:1
RUN mkdir -p /var/lib/nginx /var/log/nginx /etc/nginx/conf.d /usr/share/nginx/html
COPY nginx.conf /etc/nginx/
EXPOSE 80
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]
