FROM docker.io/library/busybox
ARG GREETING
RUN mkdir /data /site && chown nobody /data && ln -s /data/numbers /site/all && echo "$GREETING" >/site/index.html
COPY add.sh /site/cgi-bin/add
USER nobody
CMD ["httpd", "-f", "-p", "8000", "-h", "/site"]
